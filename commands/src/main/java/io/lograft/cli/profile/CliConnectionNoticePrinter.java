package io.lograft.cli.profile;

import io.lograft.cli.CliContext;
import io.lograft.cli.FileErrorMessages;
import io.lograft.cli.security.CertificateAuthorityDirectory;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Set;
import picocli.CommandLine.ParseResult;

/**
 * Prints notices when a CLI command first connects: which profile a modifying command uses, and whether the client's
 * certificate expires soon.
 */
public final class CliConnectionNoticePrinter {
    /** The read-only subcommands. Any other may change the cluster. */
    private static final Set<String> READING_VERBS = Set.of(
            "list",
            "describe",
            "explain",
            "status",
            "check",
            "verify",
            "plan",
            "health",
            "events",
            "top",
            "rules",
            "log-dirs",
            "fence-status",
            "safe-to-stop");

    private boolean isPrinted;

    /** Prints only at the first call. */
    public synchronized void printOnce(CliContext context, ParseResult parsed) {
        if (isPrinted) {
            return;
        }
        isPrinted = true;
        if (!READING_VERBS.contains(parsed.asCommandLineList().getLast().getCommandName())) {
            context.connection()
                    .implicitProfile()
                    .ifPresent(profile -> context.err()
                            .println("note: using profile " + profile.name() + " (" + profile.bootstrap() + ")"));
        }
        if (context.credentialsOverride().isEmpty()) {
            if (context.connection().readsProfiles()) {
                new ConnectionProfileStore(context.environment()).note().ifPresent(context.err()::println);
            }
            context.security().ifPresent(files -> printExpiry(files, context.err()));
        }
    }

    private static void printExpiry(Path files, PrintStream err) {
        try {
            new CertificateAuthorityDirectory(files)
                    .ownExpiryNotes(Instant.now())
                    .forEach(err::println);
        } catch (IOException unreadable) {
            err.println("note: " + FileErrorMessages.text(unreadable));
        }
    }
}
