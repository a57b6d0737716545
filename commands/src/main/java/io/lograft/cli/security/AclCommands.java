package io.lograft.cli.security;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.Names;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.report.UserAclQuotaJson;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.client.Access;
import io.lograft.client.LograftException;
import io.lograft.metadata.access.AccessEntryValidator;
import io.lograft.metadata.access.Subnet;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code security} commands that grant, revoke, list and explain ACLs. */
final class AclCommands {
    private AclCommands() {}

    /** The arguments with which grant and revoke specify ACLs. */
    static final class AclOptions {
        @Parameters(index = "0", paramLabel = "USER", description = "A name, Role:NAME, or '*' for every user.")
        private String who;

        @Parameters(
                index = "1",
                paramLabel = "OPERATION",
                description =
                        "read, write, create, delete, alter, describe, describe-configs, alter-configs or all; several with commas.")
        private String operations;

        @Parameters(
                index = "2",
                paramLabel = "RESOURCE[:NAME]",
                description =
                        "topic:NAME, group:NAME, subject:NAME, transactional-id:NAME or cluster. A name may end with *.")
        private String resources;

        @Option(
                names = "--group",
                paramLabel = "NAME",
                description = "Also allow read on this group, which consumers need.")
        private List<String> groups = new ArrayList<>();

        @Option(
                names = "--transactional-id",
                paramLabel = "NAME",
                description = "Also allow write on this transactional id, which transactional producers need.")
        private List<String> transactionalIds = new ArrayList<>();

        @Option(
                names = "--host",
                paramLabel = "ADDRESS",
                defaultValue = Names.ANY,
                description = "Only for clients at this IP address, or in a subnet such as 10.0.0.0/8.")
        private String host;

        @Option(names = "--deny", description = "Deny instead of allow. A deny ACL overrides all allow ACLs.")
        private boolean isDeny;

        List<AccessRule> named() {
            return Stream.of(
                            Stream.of(operations.split(",", -1))
                                    .map(word -> AccessRule.allow(who, Operation.parse(word.strip()), resources)),
                            groups.stream().map(group -> AccessRule.allow(who, Operation.READ, "group:" + group)),
                            transactionalIds.stream()
                                    .map(id -> AccessRule.allow(who, Operation.WRITE, "transactional-id:" + id)))
                    .flatMap(rules -> rules)
                    .map(rule -> (isDeny ? rule.denying() : rule).from(host))
                    .toList();
        }
    }

    @Command(
            name = "grant",
            description = "Add an ACL.",
            footer = {
                "",
                "Examples:",
                "  lograft security grant alice read topic:orders --group billing",
                "  lograft security grant alice write topic:payments --transactional-id 'pay-*'",
                "  lograft security grant Role:shop write,create 'topic:shop-*'"
            })
    static final class Grant extends SecuritySubcommand {
        /** Matches mistyped principal prefixes, which the broker would take as part of a user's name. */
        private static final Pattern MISTYPED_PRINCIPAL =
                Pattern.compile("(?!User:|Role:|Group:)(?i:user|role|group):");

        @Mixin
        private AclOptions rules;

        @Override
        void run(CliContext context) {
            if (rules.isDeny && MISTYPED_PRINCIPAL.matcher(rules.who).lookingAt()) {
                throw new LograftException(
                        ErrorCode.INVALID_REQUEST,
                        "a principal is NAME, User:NAME or Role:NAME, so a denial for '" + rules.who
                                + "' would have no effect; if that is a user's whole name, write User:" + rules.who);
            }
            add(rules.named());
        }
    }

    @Command(
            name = "revoke",
            description = "Remove an ACL. Pass the same arguments as to grant. The change applies to open streams"
                    + " within a second.",
            footer = {"", "Example:", "  lograft security revoke alice read topic:orders"})
    static final class Revoke extends SecuritySubcommand {
        @Mixin
        private AclOptions rules;

        @Override
        void run(CliContext context) {
            List<AccessRule> stored = stored(AccessRule.class);
            remove(
                    rules.named().stream()
                            .flatMap(rule -> spellings(rule, stored).stream())
                            .toList(),
                    "rules");
        }

        /** The stored ACLs that differ at most in how they spell the host; the named one if there are none. */
        private static List<AccessRule> spellings(AccessRule named, List<AccessRule> stored) {
            Optional<Subnet> subnet = Subnet.parse(named.host());
            List<AccessRule> same = stored.stream()
                    .filter(rule -> rule.from(named.host()).equals(named))
                    .filter(rule -> subnet.isPresent() && subnet.equals(Subnet.parse(rule.host())))
                    .toList();
            return same.isEmpty() ? List.of(named) : same;
        }
    }

    @Command(
            name = "rules",
            description = "List the ACLs.",
            footer = {"", "Example:", "  lograft security rules alice"})
    static final class Listing extends SecuritySubcommand {
        @Parameters(
                paramLabel = "USER",
                arity = "0..1",
                description = "Only the ACLs that name this user or Role:NAME.")
        private String who;

        @Override
        void run(CliContext context) {
            List<AccessEntry> entries = access().entries();
            List<AccessRule> shown = entries.stream()
                    .filter(AccessRule.class::isInstance)
                    .map(AccessRule.class::cast)
                    .filter(rule -> who == null || rule.principal().equals(Names.principal(who)))
                    .toList();
            list(
                    shown.stream().map(UserAclQuotaJson::rule).toList(),
                    "PRINCIPAL",
                    "PERMISSION",
                    "OPERATION",
                    "RESOURCE",
                    "HOST");
            AccessEntryValidator.neverMatching(who == null ? entries : shown)
                    .forEach(sentence -> context.err().println("warning: " + sentence));
        }
    }

    @Command(
            name = "explain",
            description =
                    "Explain whether a user may do something, which ACL decides that, and which ACLs nearly apply.",
            footer = {
                "",
                "Examples:",
                "  lograft security explain alice write topic:orders",
                "  lograft security explain alice read topic:orders --token-group /billing"
            })
    static final class Explain extends SecuritySubcommand {
        @Parameters(
                index = "0",
                paramLabel = "USER",
                description = "The user's name, or Group:NAME for any member of a group.")
        private String name;

        @Option(
                names = "--token-group",
                paramLabel = "NAME",
                description = "The user signs in with a token that lists this group. Repeat it for several.")
        private List<String> tokenGroups = new ArrayList<>();

        @Parameters(index = "1", paramLabel = "OPERATION", description = "As for grant.")
        private String operation;

        @Parameters(index = "2", paramLabel = "RESOURCE:NAME", description = "As for grant, without *.")
        private String resource;

        @Option(
                names = "--host",
                paramLabel = "ADDRESS",
                defaultValue = "",
                description = "The user's IP address. Default: yours.")
        private String host;

        @Override
        void run(CliContext context) {
            boolean isGroup = name.startsWith(Names.GROUP);
            List<String> groups = Stream.concat(isGroup ? Stream.of(name) : Stream.empty(), tokenGroups.stream())
                    .map(group -> group.replaceFirst("^" + Names.GROUP, ""))
                    .toList();
            Access.Explanation found = access().explain(
                            isGroup ? "" : Names.user(name),
                            groups,
                            Operation.parse(operation),
                            Resource.parse(resource),
                            host);
            record Explained(
                    boolean allowed, boolean enforced, String reason, List<String> nearMisses, List<String> roles) {}
            context.print(CliCommandResult.of(
                    new Explained(
                            found.isAllowed(), found.isEnforced(), found.reason(), found.nearMisses(), found.roles()),
                    out -> {
                        out.println((found.isAllowed() ? "allowed: " : "denied: ") + found.reason());
                        if (!found.roles().isEmpty()) {
                            out.println("roles: " + String.join(", ", found.roles()));
                        }
                        found.nearMisses().forEach(miss -> out.println("nearly: " + miss));
                        if (!found.isEnforced()) {
                            out.println(
                                    "note: ACLs take effect with security.mode=required; this broker allows all clients");
                        }
                    }));
        }
    }
}
