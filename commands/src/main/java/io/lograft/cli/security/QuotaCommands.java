package io.lograft.cli.security;

import io.lograft.access.Quota;
import io.lograft.broker.report.UserAclQuotaJson;
import io.lograft.cli.CliContext;
import io.lograft.cli.ParentOnlyCommand;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code security quota …}: the CLI commands that set, remove and list client quotas. */
@Command(
        name = "quota",
        description = "Slow down users or clients that take more than their share of a broker.",
        subcommands = {QuotaCommands.Put.class, QuotaCommands.Remove.class, QuotaCommands.Listing.class})
final class QuotaCommands extends ParentOnlyCommand {
    static final class OwnerOptions {
        @Option(names = "--user", paramLabel = "NAME", defaultValue = "", description = "A user, or '*' for each user.")
        private String user;

        @Option(
                names = "--client-id",
                paramLabel = "NAME",
                defaultValue = "",
                description = "A client id, or '*' for each.")
        private String clientId;

        Quota.Owner owner() {
            if (user.isEmpty() && clientId.isEmpty()) {
                throw new IllegalArgumentException("give --user, --client-id or both");
            }
            return UserAclQuotaJson.quotaOwner(user, clientId);
        }
    }

    @Command(
            name = "set",
            description = "Set quotas. They apply per second, on each broker.",
            footer = {"", "Example:", "  lograft security quota set --user alice producer_byte_rate=1000000"})
    static final class Put extends SecuritySubcommand {
        @Mixin
        private OwnerOptions whose;

        @Parameters(
                paramLabel = "QUOTA=NUMBER",
                arity = "1..*",
                description = "producer_byte_rate, consumer_byte_rate, request_percentage or controller_mutation_rate.")
        private Map<String, Double> values;

        @Override
        void run(CliContext context) {
            add(values.entrySet().stream()
                    .map(value -> new Quota(whose.owner(), Quota.Kind.parse(value.getKey()), value.getValue()))
                    .toList());
        }
    }

    @Command(
            name = "remove",
            description = "Remove quotas.",
            footer = {"", "Example:", "  lograft security quota remove --user alice producer_byte_rate"})
    static final class Remove extends SecuritySubcommand {
        @Mixin
        private OwnerOptions whose;

        @Parameters(paramLabel = "QUOTA", arity = "1..*", description = "As for set.")
        private List<String> kinds;

        @Override
        void run(CliContext context) {
            remove(
                    kinds.stream()
                            .map(kind -> Quota.ofAnySize(whose.owner(), Quota.Kind.parse(kind)))
                            .toList(),
                    "quota list");
        }
    }

    @Command(
            name = "list",
            description = "List the quotas.",
            footer = {"", "Example:", "  lograft security quota list"})
    static final class Listing extends SecuritySubcommand {
        @Override
        void run(CliContext context) {
            list(
                    access().entries().stream()
                            .filter(Quota.class::isInstance)
                            .map(Quota.class::cast)
                            .map(UserAclQuotaJson::quota)
                            .toList(),
                    "USER",
                    "CLIENT ID",
                    "QUOTA",
                    "VALUE");
        }
    }
}
