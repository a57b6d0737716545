package io.lograft.cli.security;

import io.lograft.access.BlockedUser;
import io.lograft.access.StoredPassword;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.WaitNotice;
import io.lograft.model.Amount;
import io.lograft.model.NotUtf8Exception;
import io.lograft.model.Utf8Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code security user import}: adds the users and passwords from a Kafka broker's JAAS configuration. It only adds
 * users, so it can be rerun after a failure.
 */
@Command(
        name = "import",
        description = {
            "Add the users of a Kafka broker's JAAS entries, such as user_alice=\"secret\", and those of Bitnami's"
                    + " KAFKA_CLIENT_USERS.",
            "Super users, blocked users and users who have a password already are skipped."
        },
        footer = {
            "",
            "Examples:",
            "  lograft security user import kafka_server_jaas.conf",
            "  lograft security user import compose.yaml --dry-run"
        })
final class ImportUsersCommand extends SecuritySubcommand {
    private static final int FILE_BYTES_MAX = 4 << 20;

    private record Skipped(String user, String reason) {}

    private record Imported(boolean dryRun, List<String> added, List<Skipped> skipped) {}

    @Parameters(
            index = "0",
            paramLabel = "FILE",
            description = "A JAAS file, a broker's .properties, or a Compose file that ends with .yaml or .yml.")
    private Path file;

    @Option(names = "--dry-run", description = "Only show what would be added.")
    private boolean isDryRun;

    @Override
    void run(CliContext context) throws IOException {
        SortedMap<String, String> passwords = read();
        Set<String> known =
                stored(StoredPassword.class).stream().map(StoredPassword::user).collect(Collectors.toSet());
        List<BlockedUser> blocked = stored(BlockedUser.class);
        Imported result = new Imported(isDryRun, new ArrayList<>(), new ArrayList<>());
        AtomicInteger done = new AtomicInteger();
        try (var _ = WaitNotice.of(
                context.err(), "importing", () -> done.get() + " of " + Amount.of(passwords.size(), "user"))) {
            passwords.forEach((user, password) -> {
                if (known.contains(user)) {
                    result.skipped().add(new Skipped(user, "has a password already"));
                } else if (blocked.contains(new BlockedUser(user))) {
                    result.skipped().add(new Skipped(user, "is blocked"));
                } else if (isSuperUser(user)) {
                    result.skipped().add(new Skipped(user, "is a super user here. Use \"lograft security user add\"."));
                } else {
                    if (!isDryRun) {
                        access().setPassword(user, password);
                    }
                    result.added().add(user);
                }
                done.incrementAndGet();
            });
        }
        context.print(CliCommandResult.of(result, out -> {
            result.added().forEach(user -> out.println((isDryRun ? "would add: " : "added: ") + user));
            result.skipped().forEach(each -> out.println("skipped: " + each.user() + " " + each.reason()));
        }));
    }

    /**
     * Returns whether the user is a super user, and so must be skipped. Most JAAS files have an admin whose password is
     * on every broker, and often comes from a tutorial.
     */
    private boolean isSuperUser(String user) {
        return access().isSuperUser(user);
    }

    private SortedMap<String, String> read() throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
            if (bytes.length > FILE_BYTES_MAX) {
                throw new IllegalArgumentException("it has more than " + FILE_BYTES_MAX + " bytes");
            }
            return KafkaJaasUserParser.in(file.toString(), Utf8Text.decode(bytes));
        } catch (IllegalArgumentException | NotUtf8Exception unusable) {
            throw new CliFailure("INVALID_CONFIG", file + " cannot be imported: " + unusable.getMessage());
        }
    }
}
