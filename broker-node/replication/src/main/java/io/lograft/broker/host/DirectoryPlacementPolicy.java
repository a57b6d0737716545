package io.lograft.broker.host;

import io.lograft.metadata.command.DirectoryId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the log directory for a new replica: the one with the fewest expected bytes, then with the fewest replicas. A
 * replica that is still catching up is assumed to have at least the broker's average replica size. Otherwise new
 * replicas would count as empty, and all that arrive together, as when another broker is decommissioned, would go to
 * the same directory.
 */
final class DirectoryPlacementPolicy {
    /**
     * A usable log directory.
     *
     * @param fullBytes the total size of its replicas that have caught up
     * @param fullCount the number of those replicas
     * @param fillingBytes the size of each replica that is still catching up
     * @param plannedCount the number of replicas about to be created in it
     */
    record Candidate(
            DirectoryId id,
            long fullBytes,
            int fullCount,
            List<Long> fillingBytes,
            int plannedCount,
            boolean acceptsReplicas) {

        /** Returns a copy with {@code count} more planned replicas. */
        Candidate withPlanned(int count) {
            return new Candidate(id, fullBytes, fullCount, fillingBytes, plannedCount + count, acceptsReplicas);
        }

        private long expectedBytes(long averageBytes) {
            long filling = fillingBytes.stream()
                    .mapToLong(bytes -> Math.max(bytes, averageBytes))
                    .sum();
            return fullBytes + filling + plannedCount * averageBytes;
        }

        private int replicaCount() {
            return fullCount + fillingBytes.size() + plannedCount;
        }
    }

    private DirectoryPlacementPolicy() {}

    /**
     * Returns the emptiest directory, preferring those that are healthy and not full. Returns empty if there are no
     * candidates.
     */
    static Optional<DirectoryId> of(List<Candidate> candidates) {
        long average = averageBytes(candidates);
        Comparator<Candidate> emptiest = Comparator.<Candidate>comparingLong(one -> one.expectedBytes(average))
                .thenComparingInt(Candidate::replicaCount);
        return candidates.stream()
                .filter(Candidate::acceptsReplicas)
                .min(emptiest)
                .or(() -> candidates.stream().min(emptiest))
                .map(Candidate::id);
    }

    private static long averageBytes(List<Candidate> candidates) {
        int count = candidates.stream().mapToInt(Candidate::fullCount).sum();
        long bytes = candidates.stream().mapToLong(Candidate::fullBytes).sum();
        return count == 0 ? 0 : bytes / count;
    }
}
