package io.lograft.cli.security;

import io.lograft.access.AccessEntry;
import io.lograft.access.BlockedUser;
import io.lograft.access.Names;
import io.lograft.broker.report.UserAclQuotaJson;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.ParentOnlyCommand;
import io.lograft.client.tls.SecretFile;
import io.lograft.model.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code security} commands that add, import, remove, list and block users. */
@Command(
        name = "user",
        description = "Add, import, remove and list users.",
        subcommands = {
            UserCommands.Add.class,
            ImportUsersCommand.class,
            UserCommands.Remove.class,
            UserCommands.Listing.class
        })
final class UserCommands extends ParentOnlyCommand {
    @Command(
            name = "add",
            description = {
                "Set or change a user's password, or issue a certificate.",
                "The password is asked for, or read from standard input."
            },
            footer = {
                "",
                "Examples:",
                "  lograft security user add alice",
                "  lograft security user add billing --generate",
                "  lograft security user add shop --certificate"
            })
    static final class Add extends SecuritySubcommand {
        @Parameters(index = "0", paramLabel = "USER", description = "The user's name.")
        private String name;

        @Mixin
        private CertificateIssueOptions issue;

        @Option(names = "--password-file", paramLabel = "FILE", description = "Its first line is the password.")
        private Path passwordFile;

        @Option(names = "--generate", description = "Generate a password, and write the user's files with it.")
        private boolean generates;

        @Option(
                names = "--certificate",
                description = "Issue a certificate, and write the user's files with it. This needs ca.key, but no"
                        + " running cluster.")
        private boolean certifies;

        @Option(
                names = "--out",
                paramLabel = "DIR",
                description = "The directory for the user's files. Default: users/USER in --dir, or no files if you"
                        + " choose the password. 'security renew' updates only files in the default place.")
        private Path out;

        @Override
        void run(CliContext context) throws IOException {
            String user = Names.checkUser(Names.user(name));
            if (Stream.of(passwordFile != null, generates, certifies)
                            .filter(isGiven -> isGiven)
                            .count()
                    > 1) {
                throw new IllegalArgumentException("choose one of --password-file, --generate and --certificate");
            }
            if (user.contains(":") && !certifies) {
                throw new IllegalArgumentException("the name of a user with a password must not contain a colon");
            }
            String next = "To add ACLs: "
                    + ShellCommand.lograft("security grant")
                            .argument(user)
                            .argument("read")
                            .argument("topic:NAME")
                            .option("--group", "NAME");
            CertificateAuthorityDirectory directory = issue.directory(context);
            boolean wasRemoved = directory.isMarkedRemoved(user);
            if (generates || certifies || out != null) {
                report(
                        "added",
                        List.of(user),
                        "Their files, for --security and for Kafka clients: " + addWithFiles(user, directory),
                        next);
            } else {
                access().setPassword(user, password(user));
                report("added", List.of(user), next);
            }
            // A certificate is issued without a cluster, so only the directory can tell.
            if (certifies ? wasRemoved : stored(BlockedUser.class).contains(new BlockedUser(user))) {
                context.err()
                        .println(
                                "warning: " + user
                                        + (certifies ? " was removed, and may still be blocked" : " is blocked")
                                        + "; \"lograft security unblock\" lets them in, but also with the earlier certificates and tokens of that name");
            }
        }

        private Path addWithFiles(String user, CertificateAuthorityDirectory directory) throws IOException {
            CredentialFiles files = CredentialFiles.own(out != null ? out : directory.user(user));
            if (Files.exists(files.directory().resolve("ca.key"))) {
                throw new IllegalArgumentException(
                        files.directory() + " has the CA's key; a user needs a directory of their own");
            }
            if (certifies) {
                files.writeKeyAndCertificate(directory
                        .issuer()
                        .user(
                                user,
                                CertificateIssuer.newKeys(),
                                CertificateIssuer.Validity.lasting(
                                        issue.validity().orElse(CertificateAuthorityDirectory.USER_VALIDITY))));
                files.writeTrustedAuthorities(directory.trusted());
                // A password would take precedence over the certificate.
                Files.deleteIfExists(files.directory().resolve(SecretFile.PASSWORD));
            } else {
                String password = password(user);
                // Write to the directory first, to be sure that it is writable before the old password is replaced.
                files.writeTrustedAuthorities(directory.trusted());
                access().setPassword(user, password);
                files.writePassword(user, password);
            }
            files.writeClientSettings();
            Files.deleteIfExists(files.removalMark());
            return files.directory();
        }

        private String password(String user) throws IOException {
            if (generates) {
                return PasswordPrompt.generate();
            }
            return passwordFile == null || passwordFile.toString().equals("-")
                    ? PasswordPrompt.prompt(user)
                    : SecretFile.read(passwordFile);
        }
    }

    @Command(
            name = "remove",
            description = {
                "Remove a user's password, ACLs, roles and quotas, and block the user.",
                "The block keeps out their certificates and tokens. ACLs that deny stay."
            },
            footer = {"", "Example:", "  lograft security user remove alice"})
    static final class Remove extends SecuritySubcommand {
        @Parameters(index = "0", paramLabel = "USER", description = "The user's name.")
        private String name;

        @Override
        void run(CliContext context) throws IOException {
            String user = Names.user(name);
            List<AccessEntry> theirs = UserAclQuotaJson.entriesRemovedWith(user, access().currentEntries());
            CertificateAuthorityDirectory directory = new CertificateIssueOptions().directory(context);
            // A mistyped name must not look like a removal.
            if (theirs.isEmpty() && !directory.hasUser(user)) {
                throw new CliFailure(
                        "INVALID_REQUEST",
                        "nothing is stored that '" + name + "' could lose; see lograft security user list. If they"
                                + " have a certificate or a token, run: lograft security block USER");
            }
            List<AccessEntry> block = UserAclQuotaJson.blockOfRemoved(user);
            access().alter(block, theirs);
            report(
                    "removed",
                    theirs,
                    block.stream().map(entry -> "added: " + entry).toArray(String[]::new));
            if (directory.hasUser(user)) {
                directory.markRemoved(user);
            }
        }
    }

    @Command(
            name = "list",
            description =
                    "List the users who have a password, a role, an ACL, a quota or a block, and the groups that have a role.",
            footer = {"", "Example:", "  lograft security user list"})
    static final class Listing extends SecuritySubcommand {
        @Override
        void run(CliContext context) throws IOException {
            list(UserAclQuotaJson.users(access().entries()), "USER", "PASSWORD", "ROLES", "RULES", "BLOCKED");
            noteExpiringCertificates(context);
        }
    }

    @Command(
            name = "block",
            description = "Block a user at once, whatever certificate, password or token they have.",
            footer = {"", "Example:", "  lograft security block alice"})
    static final class Block extends SecuritySubcommand {
        @Parameters(index = "0", paramLabel = "USER", description = "The user's name.")
        private String name;

        @Override
        void run(CliContext context) {
            add(List.of(new BlockedUser(Names.user(name))));
        }
    }

    @Command(
            name = "unblock",
            description = "Unblock a user.",
            footer = {"", "Example:", "  lograft security unblock alice"})
    static final class Unblock extends SecuritySubcommand {
        @Parameters(index = "0", paramLabel = "USER", description = "The user's name.")
        private String name;

        @Override
        void run(CliContext context) throws IOException {
            String user = Names.user(name);
            remove(List.of(new BlockedUser(user)), "user list");
            new CertificateIssueOptions().directory(context).unmarkRemoved(user);
        }
    }
}
