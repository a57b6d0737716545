package io.lograft.cli.security;

import io.lograft.access.Names;
import io.lograft.access.RoleMember;
import io.lograft.cli.CliContext;
import io.lograft.cli.ParentOnlyCommand;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code security role …}: the CLI commands that add users and groups to roles and remove them. */
@Command(
        name = "role",
        description = "Give users a role: admin, operator, viewer, or your own role with ACLs for Role:NAME.",
        subcommands = {RoleCommands.Add.class, RoleCommands.Remove.class})
final class RoleCommands extends ParentOnlyCommand {
    static final class Members {
        @Parameters(index = "0", paramLabel = "ROLE", description = "The role's name.")
        private String role;

        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "USER",
                description = "The users' names, or Group:NAME for a group in their tokens.")
        private List<String> users;

        List<RoleMember> named() {
            return users.stream()
                    .map(user -> new RoleMember(role.replaceFirst("^" + Names.ROLE, ""), Names.user(user)))
                    .toList();
        }
    }

    @Command(
            name = "add",
            description = "Make users or groups members of a role.",
            footer = {
                "",
                "Examples:",
                "  lograft security role add operator alice bob",
                "  lograft security role add viewer Group:/support"
            })
    static final class Add extends SecuritySubcommand {
        /** Matches a mistyped prefix of a group, which the broker would take as part of a user's name. */
        private static final Pattern MISTYPED_GROUP = Pattern.compile("(?!Group:)(?i:group):");

        @Mixin
        private Members members;

        @Override
        void run(CliContext context) {
            for (String member : members.users) {
                if (MISTYPED_GROUP.matcher(member).lookingAt()) {
                    throw new IllegalArgumentException("a group is written Group:NAME; if '" + member
                            + "' is a user's name, write User:" + member);
                }
            }
            add(members.named());
        }
    }

    @Command(
            name = "remove",
            description = "Remove users or groups from a role.",
            footer = {"", "Example:", "  lograft security role remove operator alice bob"})
    static final class Remove extends SecuritySubcommand {
        @Mixin
        private Members members;

        @Override
        void run(CliContext context) {
            remove(members.named(), "user list");
        }
    }
}
