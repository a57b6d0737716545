package io.lograft.cli.mirror;

import io.lograft.broker.report.Json;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.MirrorPlan;
import io.lograft.model.Amount;
import io.lograft.model.ConcurrentCalls;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The offsets of groups and queues that {@code mirror create --reverse} gives up, and the file that it saves them to. */
final class ReverseMirrorOffsets {
    private record Line(String group, boolean queue, String topic, int partition, long offset) {}

    private final Path file;
    private final Set<MirrorPlan.ReplacedOffset> offsets = new LinkedHashSet<>();

    ReverseMirrorOffsets(Path file) {
        this.file = file;
    }

    void add(List<MirrorPlan.ReplacedOffset> more) {
        offsets.addAll(more);
    }

    List<MirrorPlan.ReplacedOffset> all() {
        return List.copyOf(offsets);
    }

    /** Adds a line of JSON for each offset to the file. It removes no line, because that may be the only copy. */
    void save() throws IOException {
        if (offsets.isEmpty()) {
            return;
        }
        Set<String> lines = new LinkedHashSet<>(Files.exists(file) ? Files.readAllLines(file) : List.of());
        offsets.forEach(one ->
                lines.add(Json.write(new Line(one.group(), one.queue(), one.topic(), one.partition(), one.offset()))));
        Path tempFile = file.resolveSibling(file.getFileName() + ".part");
        try (FileChannel channel = ReverseMirrorCheckpoint.create(tempFile);
                Writer out = Channels.newWriter(channel, StandardCharsets.UTF_8)) {
            out.write(String.join("\n", lines) + "\n");
            out.flush();
            channel.force(true);
        }
        ReverseMirrorCheckpoint.publish(tempFile, file);
    }

    /** Returns a sentence that begins with the verb and names the groups, or nothing if there are none. */
    Optional<String> note(String verb) {
        String groups = offsets.stream()
                .map(MirrorPlan.ReplacedOffset::group)
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
        return offsets.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        verb + " the offsets of these groups and queues, with the old ones in " + file + ": " + groups);
    }

    /** Returns a sentence with the verb for each group whose offset goes forward over deleted records. */
    List<String> notesOnSkipped(String verb) {
        // A repeated command may have planned an offset again, and its later plan counts.
        Map<String, Map<TopicPartition, Long>> counts = new TreeMap<>();
        offsets.stream()
                .filter(one -> one.skippedCount() > 0)
                .forEach(one -> counts.computeIfAbsent(one.group(), first -> new TreeMap<>())
                        .put(new TopicPartition(one.topic(), one.partition()), one.skippedCount()));
        List<String> notes = new ArrayList<>();
        counts.forEach((group, ofGroup) -> {
            long count = ofGroup.values().stream().mapToLong(Long::longValue).sum();
            List<String> topics = ofGroup.keySet().stream()
                    .map(TopicPartition::topic)
                    .distinct()
                    .toList();
            notes.add("group " + group + " " + verb + " up to " + Amount.of(count, "deleted record") + " of "
                    + Amount.some(topics));
        });
        return notes;
    }

    /** Gives the groups that only this cluster has their offsets in the recreated topics. Returns the failures. */
    List<String> restartGroups(Lograft cluster) {
        Map<Map.Entry<String, Boolean>, Map<TopicPartition, Long>> starts = new LinkedHashMap<>();
        offsets.forEach(one -> one.restartOffset()
                .ifPresent(
                        start -> starts.computeIfAbsent(Map.entry(one.group(), one.queue()), first -> new TreeMap<>())
                                .put(new TopicPartition(one.topic(), one.partition()), start)));
        List<String> failures = new ArrayList<>();
        ConcurrentCalls.stream(
                starts.keySet(),
                group -> {
                    Map<TopicPartition, Long> ofGroup = starts.get(group);
                    try {
                        // This waits until the client knows the recreated topics, and their leaders serve.
                        var unused = cluster.admin().beginningOffsets(ofGroup.keySet());
                        if (group.getValue()) {
                            cluster.admin().queues().reset(group.getKey(), ofGroup);
                        } else {
                            cluster.admin().groups().alter(group.getKey(), ofGroup);
                        }
                        return Optional.<String>empty();
                    } catch (LograftException refused) {
                        return Optional.of("group " + group.getKey()
                                + " has no offsets in the recreated topics, and could skip records. Fix the cause, and repeat the command: "
                                + refused.getMessage());
                    }
                },
                failure -> failure.ifPresent(failures::add));
        return failures;
    }
}
