package io.lograft.cli.mirror;

import io.lograft.broker.report.mirror.CheckedChangeOver;
import io.lograft.broker.report.mirror.MirrorJson;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.TextTable;
import io.lograft.cli.WaitNotice;
import io.lograft.cli.mirror.MirrorCommand.MirrorSubcommand;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.MirrorAdmin;
import io.lograft.client.MirrorDescription;
import io.lograft.client.MirrorFinding;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mirror verify}: compares each copied record with the source's, and names the topics that have no copy. */
@Command(
        name = "verify",
        description = {
            "Compare each copied record with the source's record at the same offset.",
            "The exit status is 1 if there is a difference, or if a selected topic is not copied. It reads both sides in full, without the throttle."
        },
        footer = {"", "Example:", "  lograft mirror verify old"})
final class VerifyMirrorCommand extends MirrorSubcommand {
    @Option(names = "--topic", paramLabel = "NAME", description = "Only this topic; may be repeated.")
    private List<String> topics = List.of();

    private volatile String progress = "";

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) {
        MirrorAdmin mirrors = cluster.admin().mirrors();
        List<MirrorAdmin.Comparison> all = new ArrayList<>();
        try (var _ = WaitNotice.of(context.err(), "comparing the records", () -> progress)) {
            MirrorDescription mirror = mirrors.describe(name);
            List<MirrorAdmin.Comparison> uncopied =
                    mirror.state().equals("ended") ? List.of() : uncopiedTopics(mirrors);
            List<TopicPartition> partitions = partitionsOf(mirror, uncopied);
            for (TopicPartition partition : partitions) {
                String place = partition + ", partition " + (all.size() + 1) + " of " + partitions.size();
                progress = place;
                all.add(mirrors.verify(
                        name, partition, (offset, end) -> progress = place + ", at offset " + offset + " of " + end));
            }
            all.addAll(uncopied);
        }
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
                        throw new CliFailure("DIFFERENT", "the source has other records in " + Amount.some(differing));
                    }
                });
    }

    /** Each has one row, with the partition that every topic has. */
    private List<MirrorAdmin.Comparison> uncopiedTopics(MirrorAdmin mirrors) {
        return CheckedChangeOver.findingsOf(() -> mirrors.checkQuickly(name, List.of())).stream()
                .filter(finding -> finding.kind().equals(MirrorFinding.TOPIC_NOT_COPIED))
                .flatMap(finding -> finding.subjects().stream()
                        .filter(this::isChosen)
                        .map(topic -> new MirrorAdmin.Comparison(
                                new TopicPartition(topic, 0),
                                0,
                                0,
                                Optional.of(finding.problem() + "; " + finding.cure()))))
                .toList();
    }

    private List<TopicPartition> partitionsOf(MirrorDescription mirror, List<MirrorAdmin.Comparison> uncopied) {
        List<TopicPartition> partitions = mirror.partitions().stream()
                .map(MirrorDescription.Partition::partition)
                .filter(partition -> isChosen(partition.topic()))
                .toList();
        for (String topic : topics) {
            if (Stream.concat(partitions.stream(), uncopied.stream().map(MirrorAdmin.Comparison::partition))
                    .noneMatch(partition -> partition.topic().equals(topic))) {
                throw new LograftException(ErrorCode.UNKNOWN_TOPIC, "mirror " + name + " has no topic '" + topic + "'");
            }
        }
        return partitions;
    }

    private boolean isChosen(String topic) {
        return topics.isEmpty() || topics.contains(topic);
    }
}
