package io.lograft.cli.profile;

import io.lograft.cli.CliContext;
import io.lograft.cli.FileTrouble;
import io.lograft.cli.security.SecurityDirectory;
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
public final class ConnectionNotes {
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

    private boolean isTold;

    /** Prints only at the first call. */
    public synchronized void tell(CliContext context, ParseResult parsed) {
        if (isTold) {
            return;
        }
        isTold = true;
        if (!READING_VERBS.contains(parsed.asCommandLineList().getLast().getCommandName())) {
            context.choice()
                    .unnamedProfile()
                    .ifPresent(profile -> context.err()
                            .println("note: using profile " + profile.name() + " (" + profile.bootstrap() + ")"));
        }
        if (context.given().isEmpty()) {
            if (context.choice().readsProfiles()) {
                new ProfileStore(context.environment()).note().ifPresent(context.err()::println);
            }
            context.security().ifPresent(files -> tellExpiry(files, context.err()));
        }
    }

    private static void tellExpiry(Path files, PrintStream err) {
        try {
            new SecurityDirectory(files).ownExpiryNotes(Instant.now()).forEach(err::println);
        } catch (IOException unreadable) {
            err.println("note: " + FileTrouble.text(unreadable));
        }
    }
}
