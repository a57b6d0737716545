package io.lograft.broker.mirror;

import io.lograft.model.Amount;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.CopyStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Checks that writes to a mirror's source topics have stopped, and that all records of these topics have been copied.
 * It runs during a promotion, the planned switch from the source cluster to the mirror. Does no I/O.
 */
final class MirrorSourceQuiescenceCheck {
    /** Kafka cannot refuse producers, so a quiet time is the only sign that they have stopped. */
    static final long QUIET_MS = 2_000;

    private Map<TopicPartition, Long> ends = Map.of();
    private List<TopicPartition> lastMoved = List.of();
    private long movedAtMs;

    /** Returns why the topics are not idle yet (recent writes, or an open transaction), or empty once they are. */
    Optional<String> check(ChangeOverActions.SourceEnds source, long nowMs) {
        if (!source.highWatermarks().equals(ends)) {
            lastMoved = ends.isEmpty() ? List.of() : differing(source.highWatermarks(), ends);
            movedAtMs = nowMs;
            ends = source.highWatermarks();
        }
        if (!ends.isEmpty() && nowMs - movedAtMs < QUIET_MS) {
            return Optional.of(
                    lastMoved.isEmpty()
                            ? "the source must stand still for " + Amount.ofSeconds(QUIET_MS / 1_000)
                            : "producers still write to " + Amount.some(lastMoved) + " at the source; stop them first");
        }
        return some(differing(ends, source.stableOffsets()))
                .map(open -> "a transaction is open in " + open + " at the source");
    }

    /** Says which copies do not end where the source did at the last {@link #check}; empty if all do. */
    Optional<String> notReached(List<CopyStatus> copies) {
        return some(differing(
                        ends,
                        copies.stream().collect(Collectors.toMap(MirrorCopies::partition, CopyStatus::getEndOffset))))
                .map(behind -> "the copy has not reached the source's end in " + behind);
    }

    private static List<TopicPartition> differing(Map<TopicPartition, Long> one, Map<TopicPartition, Long> other) {
        return one.keySet().stream()
                .filter(partition -> !one.get(partition).equals(other.get(partition)))
                .toList();
    }

    private static Optional<String> some(List<TopicPartition> partitions) {
        return partitions.isEmpty() ? Optional.empty() : Optional.of(Amount.some(partitions));
    }
}
