package io.lograft.cli.security;

import io.lograft.cli.ParentOnlyCommand;
import picocli.CommandLine.Command;

/** {@code security …}: the CLI commands for certificates, users, roles, ACLs and quotas. */
@Command(
        name = "security",
        description = "Certificates, users, ACLs and quotas.",
        subcommands = {
            CertificateCommands.Init.class,
            CertificateCommands.AddBroker.class,
            CertificateCommands.Renew.class,
            CertificateCommands.Status.class,
            UserCommands.class,
            AclCommands.Grant.class,
            AclCommands.Revoke.class,
            AclCommands.Listing.class,
            AclCommands.Explain.class,
            RoleCommands.class,
            UserCommands.Block.class,
            UserCommands.Unblock.class,
            QuotaCommands.class
        })
public final class SecurityCommand extends ParentOnlyCommand {}
