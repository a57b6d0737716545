package io.lograft.cli.mirror;

import io.lograft.broker.report.Json;
import io.lograft.broker.report.MirrorJson;
import io.lograft.broker.text.TerminalEscaper;
import io.lograft.cli.ByteRateConverter;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.ParentOnlyCommand;
import io.lograft.cli.TextTable;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.MirrorAdmin;
import io.lograft.client.MirrorDescription;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.time.Duration;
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
            MirrorCommand.VerifyMirror.class,
            MirrorCommand.ChangeMirror.class,
            MirrorCommand.PauseMirror.class,
            MirrorCommand.ResumeMirror.class,
            MirrorCommand.PromoteMirror.class,
            MirrorCommand.FailOverMirror.class,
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

    /** {@code mirror verify}. */
    @Command(
            name = "verify",
            description = {
                "Compare each copied record with the source's record at the same offset.",
                "The exit status is 1 if there is a difference. It reads both sides in full, without the throttle."
            },
            footer = {"", "Example:", "  lograft mirror verify old"})
    static final class VerifyMirror extends MirrorSubcommand {
        @Option(names = "--topic", paramLabel = "NAME", description = "Only this topic; may be repeated.")
        private List<String> topics = List.of();

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            MirrorAdmin mirrors = cluster.admin().mirrors();
            List<TopicPartition> partitions = mirrors.describe(name).partitions().stream()
                    .map(MirrorDescription.Partition::partition)
                    .filter(partition -> topics.isEmpty() || topics.contains(partition.topic()))
                    .toList();
            for (String topic : topics) {
                if (partitions.stream().noneMatch(partition -> partition.topic().equals(topic))) {
                    throw new LograftException(
                            ErrorCode.UNKNOWN_TOPIC, "mirror " + name + " has no topic '" + topic + "'");
                }
            }
            List<MirrorAdmin.Comparison> all = partitions.stream()
                    .map(partition -> mirrors.verify(name, partition))
                    .toList();
            TextTable table = new TextTable("TOPIC", "PARTITION", "EQUAL", "ON-ONE-SIDE", "RESULT");
            all.forEach(one -> table.row(
                    one.partition().topic(),
                    one.partition().partition(),
                    one.equalRecords(),
                    one.unmatchedRecords(),
                    one.difference().orElse("same")));
            List<TopicPartition> differing = all.stream()
                    .filter(one -> one.difference().isPresent())
                    .map(MirrorAdmin.Comparison::partition)
                    .toList();
            return CliCommandResult.of(all.stream().map(MirrorJson::of).toList(), table)
                    .then(() -> {
                        if (!differing.isEmpty()) {
                            throw new CliFailure(
                                    "DIFFERENT", "the source has other records in " + Amount.some(differing));
                        }
                    });
        }
    }

    /** {@code mirror alter}. */
    @Command(
            name = "alter",
            description = "Change the throttle of a mirror, or which ACLs and users it copies.",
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

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            if (throttle == null && access == null) {
                throw wrongUsage("name a change with --throttle or --access");
            }
            if (access != null) {
                cluster.admin().mirrors().followAccess(name, access);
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

    /** The superclass of the commands that make mirrored topics writable. */
    abstract static class ChangeOverCommand extends MirrorSubcommand {
        @Option(
                names = "--topic",
                paramLabel = "NAME",
                description = "Only this topic; may be repeated. Default: all, and the mirror ends.")
        List<String> topics = List.of();

        @Option(names = "--wait", paramLabel = "SECONDS", description = "Give up after this time. Default: 60.")
        private int seconds = 60;

        @Option(
                names = "--dry-run",
                description = "Show the present state and the groups that would be named, and change nothing.")
        boolean isDryRun;

        Duration timeout() {
            if (seconds < 1 || seconds > 3_600) {
                throw wrongUsage("--wait is " + seconds + ", allowed are 1 to 3600");
            }
            return Duration.ofSeconds(seconds);
        }

        CliCommandResult result(CliContext context, MirrorAdmin.Ending answer) {
            List<MirrorAdmin.GroupToRewind> groups = answer.groupsAtRisk().stream()
                    .map(group -> new MirrorAdmin.GroupToRewind(
                            group.group(), group.topics(), context.againstThisCluster(group.command())))
                    .toList();
            MirrorAdmin.Ending ending =
                    new MirrorAdmin.Ending(answer.partitions(), answer.notes(), groups, answer.skippedRecords());
            return CliCommandResult.of(MirrorJson.of(ending), out -> {
                out.print(MirrorStatusFormatter.partitions(ending.partitions()));
                MirrorStatusFormatter.printNotes(out, ending.notes());
                ending.skippedRecords()
                        .forEach(loss -> out.println(TerminalEscaper.escapeLine(
                                "group " + loss.group() + (isDryRun ? " would skip" : " skips") + " up to "
                                        + Amount.of(loss.recordCount(), "deleted record") + " of "
                                        + Amount.some(loss.topics()))));
                if (!groups.isEmpty()) {
                    out.println("These groups could skip records. Rewind them before their consumers start:");
                    groups.forEach(group -> out.println("  " + TerminalEscaper.escapeLine(group.command())));
                }
            });
        }
    }

    /** {@code mirror promote}. */
    @Command(
            name = "promote",
            description = {
                "Make mirrored topics writable, without losing a record. Stop the source's producers first.",
                "It waits until the source stands still and everything is copied. A source that is a Lograft is made read-only."
            },
            footer = {"", "Example:", "  lograft mirror promote old"})
    static final class PromoteMirror extends ChangeOverCommand {
        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            MirrorAdmin mirrors = cluster.admin().mirrors();
            return result(
                    context, isDryRun ? mirrors.planPromotion(name, topics) : mirrors.promote(name, topics, timeout()));
        }
    }

    /** {@code mirror failover}. */
    @Command(
            name = "failover",
            description = {
                "Make mirrored topics writable without asking the source, because it is gone.",
                "Records that were not copied yet are missing. It prints the lag that was last known, and the groups to rewind."
            },
            footer = {"", "Example:", "  lograft mirror failover old"})
    static final class FailOverMirror extends ChangeOverCommand {
        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            MirrorAdmin mirrors = cluster.admin().mirrors();
            return result(
                    context, isDryRun ? mirrors.planFailover(name, topics) : mirrors.failOver(name, topics, timeout()));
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
