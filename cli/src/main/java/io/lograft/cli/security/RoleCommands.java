package io.lograft.cli.security;

import io.lograft.access.Names;
import io.lograft.access.RoleMember;
import io.lograft.cli.CliContext;
import io.lograft.cli.ParentOnlyCommand;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code security role …}: the CLI commands that add users to roles and remove them. */
@Command(
        name = "role",
        description = "Give users a role: admin, operator, viewer, or your own role with ACLs for Role:NAME.",
        subcommands = {RoleCommands.Add.class, RoleCommands.Remove.class})
final class RoleCommands extends ParentOnlyCommand {
    static final class Members {
        @Parameters(index = "0", paramLabel = "ROLE", description = "The role's name.")
        private String role;

        @Parameters(index = "1..*", arity = "1..*", paramLabel = "USER", description = "The users' names.")
        private List<String> users;

        List<RoleMember> named() {
            return users.stream()
                    .map(user -> new RoleMember(role.replaceFirst("^" + Names.ROLE, ""), Names.user(user)))
                    .toList();
        }
    }

    @Command(
            name = "add",
            description = "Make users members of a role.",
            footer = {"", "Example:", "  lograft security role add operator alice bob"})
    static final class Add extends SecuritySubcommand {
        @Mixin
        private Members members;

        @Override
        void run(CliContext context) {
            add(members.named());
        }
    }

    @Command(
            name = "remove",
            description = "Remove users from a role.",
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
