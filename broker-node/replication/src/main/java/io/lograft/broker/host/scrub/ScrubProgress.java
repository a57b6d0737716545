package io.lograft.broker.host.scrub;

import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The progress of a log directory's scrub, the background scan that finds and repairs corrupt batches. It is stored to
 * survive a restart.
 *
 * @param beganMs when the last pass over all replicas began, 0 before the first
 * @param endedMs when a pass last ended, 0 if none has
 * @param pass where the running pass continues
 * @param repairs where the repairs continue
 */
public record ScrubProgress(long beganMs, long endedMs, Optional<Point> pass, List<Point> repairs) {
    public static final ScrubProgress NONE = new ScrubProgress(0, 0, Optional.empty(), List.of());

    /** An offset in a replica. It is known to be damaged if {@code damageEnd}, the next readable offset, is greater. */
    public record Point(PartitionId id, long offset, long damageEnd) {
        static Point start(PartitionId id) {
            return new Point(id, 0, 0);
        }

        public boolean isDamaged() {
            return damageEnd > offset;
        }

        private String line(String kind) {
            return kind + " " + id.topic() + " " + id.partition() + " " + offset + " " + damageEnd;
        }

        private static Point parse(String[] fields) {
            return new Point(
                    new PartitionId(TopicId.parse(fields[1]), Integer.parseInt(fields[2])),
                    Long.parseLong(fields[3]),
                    Long.parseLong(fields[4]));
        }
    }

    /** Returns the first known damage of each damaged replica. */
    public List<Point> damaged() {
        return repairs.stream().filter(Point::isDamaged).toList();
    }

    public long damagedCount() {
        return damaged().size();
    }

    public List<String> lines() {
        List<String> lines = new ArrayList<>(List.of(Long.toString(beganMs), Long.toString(endedMs)));
        pass.ifPresent(point -> lines.add(point.line("pass")));
        repairs.forEach(point -> lines.add(point.line("repair")));
        return lines;
    }

    /** Parses the output of {@link #lines}. Returns empty if it is malformed. */
    public static Optional<ScrubProgress> parse(List<String> lines) {
        try {
            return Optional.of(new ScrubProgress(
                    Long.parseLong(lines.get(0)),
                    Long.parseLong(lines.get(1)),
                    points(lines, "pass").findFirst(),
                    points(lines, "repair").toList()));
        } catch (IllegalArgumentException | IndexOutOfBoundsException damaged) {
            return Optional.empty();
        }
    }

    private static Stream<Point> points(List<String> lines, String kind) {
        return lines.stream()
                .map(line -> line.split(" ", -1))
                .filter(fields -> fields[0].equals(kind))
                .map(Point::parse);
    }
}
