package io.lograft.cli.mirror;

import io.lograft.cli.ByteRateConverter;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.TextTable;
import io.lograft.cli.WaitNotice;
import io.lograft.client.Lograft;
import io.lograft.client.MirrorAdmin;
import io.lograft.client.MirrorPlan;
import io.lograft.client.NewMirror;
import io.lograft.model.Amount;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mirror create}: starts to copy topics, settings, queues and group offsets from another cluster. */
@Command(
        name = "create",
        description = {
            "Start to copy topics, their settings, queues and the offsets of groups from another cluster.",
            "The topics are read-only here until you promote them. A PATTERN is a regular expression for whole names,"
                    + " or several with commas between."
        },
        footer = {"", "Example:", "  lograft mirror create old --from kafka-1:9092 --topic orders"})
final class CreateMirrorCommand extends MirrorCommand.MirrorSubcommand {
    @Option(
            names = "--from",
            required = true,
            paramLabel = "HOST:PORT",
            description = "Brokers of the source that speak Kafka's protocol, with commas between.")
    private String source;

    @Option(
            names = "--from-config",
            paramLabel = "FILE",
            description = "The name of a client.properties for TLS and SASL, in mirror.config.dir on every broker.")
    private String configFile = "";

    @Option(
            names = "--schema-registry",
            paramLabel = "URL",
            description =
                    "The source's schema registry. Each schema is copied with its id, before the records that use it.")
    private String schemaRegistry = "";

    @Option(
            names = "--topic",
            paramLabel = "PATTERN",
            description = "Copy these topics; may be repeated. Default: all.")
    private List<String> topics = List.of();

    @Option(names = "--exclude", paramLabel = "PATTERN", description = "Do not copy these topics; may be repeated.")
    private List<String> excluded = List.of();

    @Option(
            names = "--group",
            paramLabel = "PATTERN",
            description = "Copy the offsets of these groups; may be repeated. Default: all.")
    private List<String> groups = List.of();

    @Option(
            names = "--throttle",
            converter = ByteRateConverter.class,
            paramLabel = "BYTES",
            description = "The bytes per second that each broker fetches at most, such as 10MB. Default: no limit.")
    private long throttle;

    @Option(
            names = "--keep",
            description = "Apply the topics' retention here, and do not follow the source's deletions.")
    private boolean keeps;

    @Option(
            names = "--acls",
            description = "Also copy the ACLs of topics, groups and transactional ids, and keep them current.")
    private boolean copiesAcls;

    @Option(
            names = "--users",
            description =
                    "Also copy all ACLs, passwords, roles, blocks and quotas of a Lograft, and keep them current.")
    private boolean copiesUsers;

    @Option(
            names = "--reverse",
            description = "The way back: take over the topics that the source has mirrored from this cluster.")
    private boolean isReverse;

    @Option(
            names = "--save",
            paramLabel = "FILE",
            description =
                    "With --reverse, a new file for the records that never reached the source. Default: NAME-unmirrored.jsonl. The replaced offsets of groups go to FILE.offsets.")
    private Path saveFile;

    @Option(names = "--dry-run", description = "Ask the source, show what would be copied, and change nothing.")
    private boolean isDryRun;

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) throws IOException, InterruptedException {
        MirrorAdmin mirrors = cluster.admin().mirrors();
        NewMirror mirror = mirror();
        List<String> notes = new ArrayList<>();
        MirrorPlan created;
        List<MirrorPlan.ReplacedOffset> replaced = List.of();
        if (!isReverse) {
            try (var _ = WaitNotice.of(
                    context.err(),
                    isDryRun ? "reading the source" : "reading the source, and creating its topics here")) {
                created = isDryRun ? mirrors.plan(mirror) : mirrors.create(mirror);
            }
        } else {
            ReverseMirrorPreparer preparer = new ReverseMirrorPreparer(
                    cluster, mirror, saveFile == null ? Path.of(name + "-unmirrored.jsonl") : saveFile);
            if (isDryRun) {
                try (var _ = WaitNotice.of(context.err(), "comparing the clusters")) {
                    created = preparer.plan();
                    notes.addAll(preparer.preview());
                }
            } else {
                try (var _ = WaitNotice.of(
                        context.err(), "saving the records that the source lacks, and reversing the topics")) {
                    preparer.prepare(context.messageStream());
                    created = mirrors.createReversed(mirror, preparer.sharedTopics());
                    notes.addAll(preparer.finish());
                }
            }
            replaced = preparer.replacedOffsets();
        }
        notes.addAll(created.notes());
        MirrorPlan plan = new MirrorPlan(
                created.topics(), created.groups(), created.aclCount(), notes, replaced, created.runningGroups());
        return CliCommandResult.of(plan, out -> print(out, plan));
    }

    private NewMirror mirror() {
        if (saveFile != null && !isReverse) {
            throw wrongUsage("--save needs --reverse");
        }
        Set<NewMirror.Feature> features = new HashSet<>();
        Map.of(
                        NewMirror.Feature.KEEP,
                        keeps,
                        NewMirror.Feature.ACLS,
                        copiesAcls,
                        NewMirror.Feature.USERS,
                        copiesUsers,
                        NewMirror.Feature.REVERSE,
                        isReverse)
                .forEach((feature, isWanted) -> {
                    if (isWanted) {
                        features.add(feature);
                    }
                });
        try {
            return new NewMirror(
                    name,
                    source.replace(" ", ""),
                    configFile,
                    topics,
                    excluded,
                    groups,
                    throttle,
                    features,
                    schemaRegistry);
        } catch (IllegalArgumentException wrong) {
            throw wrongUsage(wrong.getMessage());
        }
    }

    private void print(CommandOutputStream out, MirrorPlan plan) {
        TextTable table = new TextTable("TOPIC", "PARTITIONS", "ACTION", "NOTE");
        plan.topics().forEach(topic -> table.row(topic.name(), topic.partitionCount(), topic.action(), topic.note()));
        out.print(table);
        long count = plan.topics().stream()
                .filter(topic -> !topic.action().equals("skip"))
                .count();
        out.println((isDryRun ? "would create" : "created") + " mirror " + name + " with " + Amount.of(count, "topic")
                + (copiesAcls || copiesUsers ? ", " + Amount.of(plan.aclCount(), "ACL") : "") + " and "
                + Amount.of(plan.groups().size(), "group"));
        MirrorStatusFormatter.printNotes(out, plan.notes());
    }
}
