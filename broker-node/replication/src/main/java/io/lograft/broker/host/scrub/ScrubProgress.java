package io.lograft.broker.host.scrub;

import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The progress of a log directory's scrub, the background scan for damage. It is stored to survive a restart.
 *
 * @param beganMs when the last pass over all replicas began, 0 before the first
 * @param endedMs when a pass last ended, 0 if none has
 * @param pass where the running pass continues
 */
public record ScrubProgress(long beganMs, long endedMs, Optional<Point> pass) {
    public static final ScrubProgress NONE = new ScrubProgress(0, 0, Optional.empty());

    /** An offset in a replica. */
    public record Point(PartitionId id, long offset) {}

    public List<String> lines() {
        List<String> lines = new ArrayList<>(List.of(Long.toString(beganMs), Long.toString(endedMs)));
        pass.ifPresent(point ->
                lines.add("pass " + point.id().topic() + " " + point.id().partition() + " " + point.offset()));
        return lines;
    }

    /** Parses the output of {@link #lines}. Returns empty if it is malformed. */
    public static Optional<ScrubProgress> parse(List<String> lines) {
        try {
            long endedMs = Long.parseLong(lines.get(1));
            if (lines.stream().anyMatch(line -> line.startsWith("repair "))) {
                // Version 0.5.0 has recorded damage only here. A new pass finds it again.
                return Optional.of(new ScrubProgress(0, endedMs, Optional.empty()));
            }
            Optional<Point> pass = lines.stream()
                    .skip(2)
                    .findFirst()
                    .map(line -> line.split(" ", -1))
                    .map(fields -> new Point(
                            new PartitionId(TopicId.parse(fields[1]), Integer.parseInt(fields[2])),
                            Long.parseLong(fields[3])));
            return Optional.of(new ScrubProgress(Long.parseLong(lines.get(0)), endedMs, pass));
        } catch (IllegalArgumentException | IndexOutOfBoundsException damaged) {
            return Optional.empty();
        }
    }
}
