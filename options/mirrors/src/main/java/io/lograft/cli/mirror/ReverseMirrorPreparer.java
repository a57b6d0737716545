package io.lograft.cli.mirror;

import io.lograft.broker.report.Json;
import io.lograft.broker.text.TerminalEscaper;
import io.lograft.cli.CliFailure;
import io.lograft.cli.consume.RecordJson;
import io.lograft.client.Admin;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.MirrorPlan;
import io.lograft.client.NewMirror;
import io.lograft.client.TopicDescription;
import io.lograft.metadata.setting.MirroredTopicSettingFilter;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.io.PrintStream;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prepares a former source cluster to mirror in the opposite direction, for {@code mirror create --reverse}.
 *
 * <p>A topic is kept if both clusters have all its records. Otherwise its extra records are saved to a file, and it is
 * deleted so that the mirror copies it again. It cannot be truncated, because a log never takes back a committed
 * offset. The offsets of groups and queues that the broker is going to replace are saved before that.
 *
 * <p>The command can be rerun after any interruption. The records' file gets its final name only when it is complete
 * and a {@link ReverseMirrorCheckpoint} is on disk.
 */
final class ReverseMirrorPreparer {
    /** The action for a topic that is deleted in any case, because it lacks tombstones or records that groups need. */
    private static final String RECOPY = "recopy";

    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

    /** The members that an old cluster had when it failed are removed after their sessions, which take 45 s by default. */
    private static final Duration MEMBERS_TIMEOUT = Duration.ofSeconds(60);

    private static final Duration MEMBERS_POLL = Duration.ofSeconds(1);

    private final Lograft cluster;
    private final Admin admin;
    private final NewMirror mirror;
    private final Path file;
    private final Path checkpointFile;
    private final ReverseMirrorOffsets offsets;
    private MirrorPlan plan;
    private List<MirrorPlan.Topic> topics;
    private Optional<ReverseMirrorCheckpoint> checkpoint;

    /** The offsets of a partition that the other cluster never got. */
    private record UnmirroredRange(long fromOffset, long endOffset) {}

    ReverseMirrorPreparer(Lograft cluster, NewMirror mirror, Path file) throws IOException {
        this.cluster = cluster;
        this.admin = cluster.admin();
        this.mirror = mirror;
        this.file = file;
        this.checkpointFile = file.resolveSibling(file.getFileName() + ".pending");
        // No topic is deleted before the records have their file.
        this.checkpoint = Files.exists(file) ? ReverseMirrorCheckpoint.read(checkpointFile) : Optional.empty();
        this.offsets = new ReverseMirrorOffsets(file.resolveSibling(file.getFileName() + ".offsets"));
        checkpoint.ifPresent(earlier -> offsets.add(earlier.offsets()));
        replan();
    }

    private void replan() {
        plan = admin.mirrors().planReversed(mirror, sharedTopics());
        topics = plan.topics().stream()
                .filter(topic ->
                        topic.action().equals("reverse") || topic.action().equals(RECOPY))
                .toList();
    }

    /** The topics that are deleted although they have no records of their own. Once they are gone, the broker cannot tell. */
    Set<String> sharedTopics() {
        return checkpoint.map(ReverseMirrorCheckpoint::sharedTopics).orElse(Set.of());
    }

    MirrorPlan plan() {
        return plan;
    }

    /** The offsets that were saved or would be, with those of an interrupted command. */
    List<MirrorPlan.ReplacedOffset> replacedOffsets() {
        return offsets.all();
    }

    /** Says what {@link #prepare} would do. */
    List<String> preview() {
        SortedMap<TopicPartition, UnmirroredRange> ranges = unmirroredRanges();
        List<String> notes = new ArrayList<>();
        if (!ranges.isEmpty()) {
            long count = ranges.values().stream()
                    .mapToLong(range -> range.endOffset() - range.fromOffset())
                    .sum();
            notes.add("would save the records of " + Amount.of(count, "offset") + " to " + file + ", delete "
                    + Amount.some(names(ranges)) + " here, and copy them again");
        }
        offsets.add(plan.replacedOffsets());
        offsets.note("would replace").ifPresent(notes::add);
        notes.addAll(offsets.notesOnSkipped("would skip"));
        if (!plan.runningGroups().isEmpty()) {
            notes.add("these groups must stop here first: " + String.join(", ", plan.runningGroups()));
        }
        return notes;
    }

    /** Makes the topics read-only, saves the offsets, and deletes the topics with records of their own after it has saved those. */
    void prepare(PrintStream progress) throws IOException, InterruptedException {
        // These refusals come before any change.
        checkFile(unmirroredRanges());
        awaitStoppedGroups(progress);
        Set<String> frozen = new HashSet<>();
        // The plan that counts is one made after its topics have stopped growing.
        while (!topics.stream().map(MirrorPlan.Topic::name).allMatch(frozen::contains)) {
            topics.stream()
                    .map(MirrorPlan.Topic::name)
                    .filter(frozen::add)
                    .forEach(name ->
                            admin.alterTopic(name, Map.of(TopicSettingTable.READ_ONLY.topicKey(), "true"), List.of()));
            replan();
        }
        SortedMap<TopicPartition, UnmirroredRange> ranges = unmirroredRanges();
        checkFile(ranges);
        Path tempFile = file.resolveSibling(file.getFileName() + ".part");
        boolean savesRecords = !ranges.isEmpty() && checkpoint.isEmpty();
        long count = savesRecords ? save(ranges, tempFile) : 0;
        if (!ranges.isEmpty()) {
            replan();
        }
        // A leader learns a moment later that its topic is read-only, and the markers of transactions still arrive.
        if (!unmirroredRanges().equals(ranges) || !plan.runningGroups().isEmpty()) {
            Files.deleteIfExists(tempFile);
            throw new CliFailure(
                    "STILL_WRITTEN",
                    "records, transaction markers or consumers arrived while the topics were saved; run the command again."
                            + readOnlyTopics());
        }
        offsets.add(plan.replacedOffsets());
        offsets.save();
        checkpoint = savesRecords ? Optional.of(checkpointOf(ranges, count)) : checkpoint;
        if (checkpoint.isPresent()) {
            checkpoint.get().with(offsets.all()).write(checkpointFile);
        }
        if (savesRecords) {
            ReverseMirrorCheckpoint.publish(tempFile, file);
        }
        names(ranges).forEach(admin::deleteTopic);
    }

    private void awaitStoppedGroups(PrintStream progress) throws InterruptedException {
        long deadlineNs = System.nanoTime() + MEMBERS_TIMEOUT.toNanos();
        if (!plan.runningGroups().isEmpty()) {
            progress.println(TerminalEscaper.escapeLine(
                    "waiting until these groups have no members here: " + String.join(", ", plan.runningGroups())));
        }
        while (!plan.runningGroups().isEmpty()) {
            if (System.nanoTime() > deadlineNs) {
                throw new LograftException(
                        ErrorCode.GROUP_NOT_EMPTY,
                        "stop these groups here first, because their offsets must be replaced: "
                                + String.join(", ", plan.runningGroups()));
            }
            Thread.sleep(MEMBERS_POLL);
            replan();
        }
    }

    /** A sentence for the message of a failure. */
    private String readOnlyTopics() {
        return " These topics keep read.only=true meanwhile: "
                + Amount.some(topics.stream().map(MirrorPlan.Topic::name).toList());
    }

    /** Refuses to overwrite the file of an earlier run, which may hold the only copy of its records. */
    private void checkFile(SortedMap<TopicPartition, UnmirroredRange> ranges) {
        Map<String, TopicDescription> described = checkpoint.isPresent() ? describe(names(ranges)) : Map.of();
        boolean areSaved = ranges.entrySet().stream()
                .allMatch(rest -> checkpoint
                        .filter(saved -> saved.covers(
                                rest.getKey(),
                                described.get(rest.getKey().topic()).id().toString(),
                                rest.getValue().endOffset()))
                        .isPresent());
        if (!areSaved && Files.exists(file)) {
            throw new CliFailure(
                    "FILE_EXISTS",
                    file + " exists, and lacks records of " + Amount.some(names(ranges))
                            + " that must be saved; name a new file with --save");
        }
    }

    private Map<String, TopicDescription> describe(Collection<String> names) {
        // Without names, all topics would be described.
        return names.isEmpty()
                ? Map.of()
                : admin.describeTopics(names).stream()
                        .collect(Collectors.toMap(TopicDescription::name, topic -> topic));
    }

    private ReverseMirrorCheckpoint checkpointOf(SortedMap<TopicPartition, UnmirroredRange> ranges, long recordCount) {
        SortedMap<String, ReverseMirrorCheckpoint.Topic> saved = new TreeMap<>();
        Map<String, TopicDescription> described = describe(names(ranges));
        for (String name : names(ranges)) {
            TopicDescription topic = described.get(name);
            SortedMap<String, String> settings = new TreeMap<>(topic.configs());
            settings.keySet().removeIf(key -> !MirroredTopicSettingFilter.isClusterLocal(key));
            // The description also has inherited values, which would become the new topic's own.
            admin.operations().topicSettings(name).stream()
                    .filter(setting -> !setting.source().equals("topic"))
                    .forEach(setting -> settings.remove(setting.name()));
            boolean isShared = ranges.entrySet().stream()
                    .filter(rest -> rest.getKey().topic().equals(name))
                    .map(Map.Entry::getValue)
                    .allMatch(range -> range.fromOffset() == range.endOffset());
            saved.put(
                    name,
                    new ReverseMirrorCheckpoint.Topic(topic.id().toString(), new TreeMap<>(), settings, isShared));
        }
        ranges.forEach((partition, range) ->
                saved.get(partition.topic()).ends().put(partition.partition(), range.endOffset()));
        return new ReverseMirrorCheckpoint(recordCount, saved, List.of());
    }

    /** Gives the topics that the mirror has recreated their own settings and groups back. Returns notes for the operator. */
    List<String> finish() throws IOException {
        if (checkpoint.isEmpty()) {
            return Stream.concat(offsets.note("replaced").stream(), offsets.notesOnSkipped("skips").stream())
                    .toList();
        }
        List<String> notes = new ArrayList<>();
        notes.add("saved " + Amount.of(checkpoint.get().recordCount(), "record") + " that the source lacks to " + file
                + ". "
                + Amount.some(List.copyOf(checkpoint.get().topics().keySet()))
                + " could not be kept, and will be copied again in full");
        offsets.note("replaced").ifPresent(notes::add);
        notes.addAll(offsets.notesOnSkipped("skips"));
        List<String> unstarted = offsets.restartGroups(cluster);
        notes.addAll(unstarted);
        boolean isComplete = unstarted.isEmpty();
        for (Map.Entry<String, ReverseMirrorCheckpoint.Topic> topic :
                checkpoint.get().topics().entrySet()) {
            SortedMap<String, String> settings = topic.getValue().settings();
            try {
                if (!settings.isEmpty()) {
                    admin.alterTopic(topic.getKey(), settings, List.of());
                }
            } catch (LograftException refused) {
                isComplete = false;
                notes.add("topic " + topic.getKey() + " lacks its former settings " + settings
                        + ". Fix the cause, and repeat the command: " + refused.getMessage());
            }
        }
        if (isComplete) {
            Files.delete(checkpointFile);
        }
        return notes;
    }

    private SortedMap<TopicPartition, UnmirroredRange> unmirroredRanges() {
        Map<TopicPartition, Long> kept = new HashMap<>();
        Set<String> outdated = topics.stream()
                .filter(topic -> topic.action().equals(RECOPY))
                .map(MirrorPlan.Topic::name)
                .collect(Collectors.toSet());
        Map<String, TopicDescription> described =
                describe(topics.stream().map(MirrorPlan.Topic::name).toList());
        for (MirrorPlan.Topic topic : topics) {
            int count = described.get(topic.name()).partitions().size();
            if (count > topic.partitionCount()) {
                throw new LograftException(
                        ErrorCode.UNSAFE_CHANGE,
                        "topic " + topic.name() + " has " + count + " partitions here, and " + topic.partitionCount()
                                + " at the source; add partitions there first");
            }
            for (int number = 0; number < count; number++) {
                kept.put(
                        new TopicPartition(topic.name(), number),
                        number < topic.keptOffsets().size()
                                ? topic.keptOffsets().get(number)
                                : 0);
            }
        }
        SortedMap<TopicPartition, UnmirroredRange> ranges = new TreeMap<>();
        if (!kept.isEmpty()) {
            admin.endOffsets(kept.keySet(), Isolation.UNCOMMITTED).forEach((partition, end) -> {
                if (end > kept.get(partition) || outdated.contains(partition.topic())) {
                    ranges.put(partition, new UnmirroredRange(Math.min(end, kept.get(partition)), end));
                }
            });
        }
        return ranges;
    }

    private static List<String> names(SortedMap<TopicPartition, UnmirroredRange> ranges) {
        return ranges.keySet().stream().map(TopicPartition::topic).distinct().toList();
    }

    /** Writes the committed records in the form of {@code consume --output json}, and waits until they are on disk. */
    private long save(SortedMap<TopicPartition, UnmirroredRange> ranges, Path tempFile) throws IOException {
        Map<TopicPartition, Long> starts = admin.beginningOffsets(ranges.keySet());
        admin.endOffsets(ranges.keySet(), Isolation.COMMITTED).forEach((partition, stable) -> {
            if (stable < ranges.get(partition).endOffset()) {
                throw new LograftException(
                        ErrorCode.UNSAFE_CHANGE,
                        "a transaction is open in " + partition
                                + "; abort it, or wait for its timeout (lograft transaction list --open)."
                                + readOnlyTopics());
            }
        });
        long count = 0;
        try (FileChannel channel = ReverseMirrorCheckpoint.create(tempFile);
                Writer out = Channels.newWriter(channel, StandardCharsets.UTF_8);
                Consumer consumer = cluster.consumer()) {
            for (Map.Entry<TopicPartition, UnmirroredRange> rest : ranges.entrySet()) {
                consumer.assign(rest.getKey());
                consumer.seek(rest.getKey(), Math.max(rest.getValue().fromOffset(), starts.get(rest.getKey())));
                count += copy(consumer, rest.getKey(), rest.getValue().endOffset(), out);
            }
            out.flush();
            channel.force(true);
        }
        return count;
    }

    private static long copy(Consumer consumer, TopicPartition partition, long endOffset, Writer out)
            throws IOException {
        long count = 0;
        long deadlineNs = System.nanoTime() + READ_TIMEOUT.toNanos();
        for (long position = consumer.position(partition);
                position < endOffset;
                position = consumer.position(partition)) {
            for (ConsumerRecord record : consumer.poll(POLL)) {
                out.write(Json.write(RecordJson.of(record)) + "\n");
                count++;
            }
            if (consumer.position(partition) > position) {
                deadlineNs = System.nanoTime() + READ_TIMEOUT.toNanos();
            } else if (System.nanoTime() > deadlineNs) {
                throw new LograftException(
                        ErrorCode.REQUEST_TIMED_OUT,
                        "offset " + position + " of " + partition + " could not be read in time");
            }
        }
        return count;
    }
}
