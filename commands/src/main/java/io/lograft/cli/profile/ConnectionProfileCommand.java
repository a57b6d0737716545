package io.lograft.cli.profile;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliConnectionResolver;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.ParentOnlyCommand;
import io.lograft.cli.TextTable;
import io.lograft.client.Credentials;
import io.lograft.model.ShellCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code profile …}: the CLI commands that create, select, list and delete connection profiles. */
@Command(
        name = "profile",
        description = "Keep the address and credentials of a cluster under a name.",
        subcommands = {
            ConnectionProfileCommand.Create.class,
            ConnectionProfileCommand.Use.class,
            ConnectionProfileCommand.ListProfiles.class,
            ConnectionProfileCommand.Delete.class
        })
public final class ConnectionProfileCommand extends ParentOnlyCommand {

    /** A verb that works on the user's profiles. */
    abstract static class ProfileSubcommand implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Override
        public final Integer call() throws IOException {
            CliContext context = CliContext.of(spec);
            ConnectionProfileStore store = new ConnectionProfileStore(context.environment());
            store.note().ifPresent(context.err()::println);
            context.print(run(context, store));
            return 0;
        }

        abstract CliCommandResult run(CliContext context, ConnectionProfileStore store) throws IOException;
    }

    /** {@code profile create}. */
    @Command(
            name = "create",
            description = "Create a profile from --bootstrap and, for a secure cluster, --security.",
            footer = {
                "",
                "The profile names the directory of --security, so leave that where it is.",
                "",
                "Examples:",
                "  lograft profile create prod --bootstrap host1:7400,host2:7400 --security prod-security",
                "  lograft topic list --profile prod"
            })
    static final class Create extends ProfileSubcommand {
        private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}][\\p{L}\\p{N}._-]{0,63}");

        @Parameters(paramLabel = "NAME", description = "Name of the profile.")
        private String name;

        @Override
        CliCommandResult run(CliContext context, ConnectionProfileStore store) throws IOException {
            if (!NAME.matcher(name).matches()) {
                throw new CliFailure(
                        CliFailure.USAGE,
                        "a profile's name has up to 64 letters, digits, '.', '_' and '-', and starts with a letter or"
                                + " digit, unlike '" + name + "'");
            }
            // The variables are left out, as they may belong to another cluster.
            CliConnectionResolver typed = context.connection();
            String bootstrap = typed.bootstrapOption()
                    .orElseThrow(() -> new CliFailure(CliFailure.USAGE, "missing: '--bootstrap HOST:PORT'"));
            CliContext.checkBootstrap(bootstrap);
            Optional<Path> security = typed.securityOption()
                    .filter(files -> !files.isBlank())
                    .map(files -> Path.of(files).toAbsolutePath().normalize());
            // Files that cannot be used are refused now, and not by every later command.
            security.ifPresent(Credentials::of);
            ConnectionProfile profile = new ConnectionProfile(name, bootstrap, security);
            store.change(profiles -> profiles.with(profile));
            return CliCommandResult.of(
                    json(profile, false),
                    "created profile " + name + "; pass --profile " + name + ", or run: "
                            + ShellCommand.lograft("profile use").argument(name));
        }
    }

    /** {@code profile use}. */
    @Command(
            name = "use",
            description = "Choose the profile for commands that name no cluster.",
            footer = {
                "",
                "--profile, --bootstrap, LOGRAFT_PROFILE and LOGRAFT_BOOTSTRAP still come first.",
                "",
                "Examples:",
                "  lograft profile use prod",
                "  lograft profile use --none"
            })
    static final class Use extends ProfileSubcommand {
        @Parameters(paramLabel = "NAME", arity = "0..1", description = "Name of the profile.")
        private String name;

        @Option(names = "--none", description = "Use no profile, so that commands ask localhost:7400 again.")
        private boolean isNone;

        @Override
        CliCommandResult run(CliContext context, ConnectionProfileStore store) throws IOException {
            if (isNone == (name != null)) {
                throw new CliFailure(CliFailure.USAGE, "give either NAME or --none");
            }
            store.change(profiles -> profiles.using(Optional.ofNullable(name)));
            record Chosen(Optional<String> inUse) {}
            return CliCommandResult.of(
                            new Chosen(Optional.ofNullable(name)),
                            isNone ? "no profile is in use" : "using profile " + name)
                    .then(() -> noteVariable(context));
        }
    }

    /** {@code profile list}. */
    @Command(
            name = "list",
            description = "List the profiles, and show which one is in use.",
            footer = {"", "Example:", "  lograft profile list"})
    static final class ListProfiles extends ProfileSubcommand {
        @Override
        CliCommandResult run(CliContext context, ConnectionProfileStore store) {
            ConnectionProfiles profiles = store.read();
            TextTable table = new TextTable("PROFILE", "IN-USE", "BOOTSTRAP", "SECURITY");
            List<ProfileRow> documents = new ArrayList<>();
            profiles.byName().forEach((name, profile) -> {
                table.row(
                        name,
                        profiles.isInUse(name) ? "yes" : "no",
                        profile.bootstrap(),
                        profile.security().map(Path::toString).orElse("-"));
                documents.add(json(profile, profiles.isInUse(name)));
            });
            record Listed(List<ProfileRow> profiles) {}
            return CliCommandResult.of(new Listed(documents), table).then(() -> noteVariable(context));
        }
    }

    /** {@code profile delete}. */
    @Command(
            name = "delete",
            description = "Delete a profile. The files of its --security stay.",
            footer = {"", "Example:", "  lograft profile delete prod"})
    static final class Delete extends ProfileSubcommand {
        @Parameters(paramLabel = "NAME", description = "Name of the profile.")
        private String name;

        @Override
        CliCommandResult run(CliContext context, ConnectionProfileStore store) throws IOException {
            ConnectionProfiles before = store.change(profiles -> profiles.without(name));
            return CliCommandResult.of(
                    new CliCommandResult.Deleted(Optional.of(name)),
                    "deleted profile " + name + (before.isInUse(name) ? "; no profile is in use now" : ""));
        }
    }

    private static void noteVariable(CliContext context) {
        CliConnectionResolver.profileVariable(context.environment())
                .ifPresent(name -> context.err()
                        .println("note: LOGRAFT_PROFILE is set, so commands without --profile use " + name));
        CliConnectionResolver.bootstrapVariable(context.environment())
                .ifPresent(address -> context.err()
                        .println("note: LOGRAFT_BOOTSTRAP is set, so commands without --profile ask " + address));
    }

    private record ProfileRow(String name, String bootstrap, Optional<String> security, boolean inUse) {}

    private static ProfileRow json(ConnectionProfile profile, boolean isInUse) {
        return new ProfileRow(
                profile.name(), profile.bootstrap(), profile.security().map(Path::toString), isInUse);
    }
}
