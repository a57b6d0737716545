package io.lograft.cli.mirror;

import io.lograft.broker.report.Json;
import io.lograft.broker.report.mirror.MirrorJson;
import io.lograft.cli.ByteRateConverter;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.ParentOnlyCommand;
import io.lograft.cli.TextTable;
import io.lograft.cli.WaitNotice;
import io.lograft.client.Lograft;
import io.lograft.client.MirrorAdmin;
import io.lograft.client.MirrorDescription;
import io.lograft.model.Amount;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code mirror …}: the CLI commands that manage mirrors, which continuously copy topics and group offsets from another
 * Kafka or Lograft cluster.
 */
@Command(
        name = "mirror",
        description = "Copy the topics and groups of a running Kafka or Lograft, with their offsets.",
        subcommands = {
            CreateMirrorCommand.class,
            MirrorCommand.ListMirrors.class,
            MirrorCommand.DescribeMirror.class,
            VerifyMirrorCommand.class,
            CheckMirrorCommand.class,
            MirrorCommand.ChangeMirror.class,
            MirrorCommand.PauseMirror.class,
            MirrorCommand.ResumeMirror.class,
            ChangeOverCommand.Promote.class,
            ChangeOverCommand.FailOver.class,
            MirrorCommand.DeleteMirror.class
        })
public final class MirrorCommand extends ParentOnlyCommand {

    /** The superclass of the commands that take a mirror's name. */
    abstract static class MirrorSubcommand extends ConnectedCommand {
        @Parameters(paramLabel = "NAME", description = "The name of the mirror.")
        String name;

        /** Its one field is named by what was done, such as "paused". */
        private record Done(@Json.Flat Map<String, String> mirror) {}

        CliCommandResult done(String what) {
            return CliCommandResult.of(new Done(Map.of(what, name)), what + " mirror " + name);
        }
    }

    /** {@code mirror list}. */
    @Command(
            name = "list",
            description = "List the mirrors with their lag.",
            footer = {"", "Example:", "  lograft mirror list"})
    static final class ListMirrors extends ConnectedCommand {
        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            List<MirrorDescription> all = cluster.admin().mirrors().list();
            TextTable table = new TextTable(
                    "MIRROR", "SOURCE", "STATE", "TOPICS", "GROUPS", "LAG", "LAG-SECONDS", "FAILED-PARTITIONS");
            all.forEach(mirror -> table.row(
                    mirror.name(),
                    mirror.options().source(),
                    mirror.state(),
                    MirrorJson.topicCount(mirror),
                    mirror.groupCount(),
                    MirrorStatusFormatter.number(mirror.lagRecords()),
                    MirrorStatusFormatter.seconds(mirror.lag()),
                    MirrorJson.failedCount(mirror)));
            return CliCommandResult.of(all.stream().map(MirrorJson::summary).toList(), table);
        }
    }

    /** {@code mirror describe}. */
    @Command(
            name = "describe",
            description = "Show how far each partition of a mirror is behind, in records and seconds.",
            footer = {"", "Example:", "  lograft mirror describe old"})
    static final class DescribeMirror extends MirrorSubcommand {
        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            MirrorDescription mirror = cluster.admin().mirrors().describe(name);
            return CliCommandResult.of(MirrorJson.of(mirror), out -> {
                out.println("mirror " + name + " from " + mirror.options().source() + ": " + mirror.state());
                if (!mirror.options().schemaRegistry().isEmpty()) {
                    out.println("schemas come from " + mirror.options().schemaRegistry());
                }
                if (mirror.options().throttleBytesPerSecond() > 0) {
                    out.println("each broker fetches at most "
                            + mirror.options().throttleBytesPerSecond() + " bytes a second");
                }
                if (!MirrorJson.access(mirror).equals("none")) {
                    out.println("copied access: " + MirrorJson.access(mirror));
                }
                mirror.offsetsAge()
                        .ifPresent(age -> out.println("the offsets of " + Amount.of(mirror.groupCount(), "group")
                                + " were copied " + Amount.ofSeconds(age.toSeconds()) + " ago"));
                out.print(MirrorStatusFormatter.partitions(mirror.partitions()));
                MirrorStatusFormatter.printNotes(out, mirror.notes());
            });
        }
    }

    /** {@code mirror alter}. */
    @Command(
            name = "alter",
            description = "Change the throttle of a mirror, or which topics, ACLs and users it copies.",
            footer = {"", "Example:", "  lograft mirror alter old --throttle 50MB"})
    static final class ChangeMirror extends MirrorSubcommand {
        @Option(
                names = "--throttle",
                converter = ByteRateConverter.class,
                paramLabel = "BYTES",
                description = "The bytes per second that each broker fetches at most. 0 removes the limit.")
        private Long throttle;

        @Option(
                names = "--access",
                paramLabel = "WHAT",
                description = "acls or users, as the options of mirror create, or none. What was copied stays.")
        private MirrorAdmin.AccessScope access;

        @Option(
                names = "--topic",
                paramLabel = "PATTERN",
                description =
                        "Also copy the topics that match this regular expression, or end its exclusion. Any other exclusion still applies.")
        private List<String> included = List.of();

        @Option(
                names = "--exclude",
                paramLabel = "PATTERN",
                description =
                        "Also leave out the topics that match this regular expression, so that you can create such topics here.")
        private List<String> excluded = List.of();

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            boolean selects = !included.isEmpty() || !excluded.isEmpty();
            if (throttle == null && access == null && !selects) {
                throw wrongUsage("name a change with --throttle, --access, --topic or --exclude");
            }
            if (selects) {
                cluster.admin().mirrors().selectTopics(name, included, excluded);
            }
            if (access != null) {
                try (var _ = WaitNotice.of(context.err(), "waiting for the source's ACLs")) {
                    cluster.admin().mirrors().followAccess(name, access);
                }
            }
            if (throttle != null) {
                cluster.admin().mirrors().throttle(name, throttle);
            }
            return done("altered");
        }
    }

    /** {@code mirror pause}. */
    @Command(
            name = "pause",
            description = "Stop copying. The topics stay read-only.",
            footer = {"", "Example:", "  lograft mirror pause old"})
    static final class PauseMirror extends MirrorSubcommand {
        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            cluster.admin().mirrors().pause(name);
            return done("paused");
        }
    }

    /** {@code mirror resume}. */
    @Command(
            name = "resume",
            description = "Continue copying, and check failed partitions again.",
            footer = {"", "Example:", "  lograft mirror resume old"})
    static final class ResumeMirror extends MirrorSubcommand {
        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            cluster.admin().mirrors().resume(name);
            return done("resumed");
        }
    }

    /** {@code mirror delete}. */
    @Command(
            name = "delete",
            description = "Delete a mirror that has no read-only topics. It deletes no topic.",
            footer = {"", "Example:", "  lograft mirror delete old"})
    static final class DeleteMirror extends MirrorSubcommand {
        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            cluster.admin().mirrors().delete(name);
            return done("deleted");
        }
    }
}
