package io.lograft.cli.perf;

import io.lograft.cli.load.LoadTestSequenceVerifier;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Verifies the record values that {@code perf produce} wrote. Each value must be intact, arrive only once, and be in
 * send order within its partition. Each run of {@code perf produce} numbers its values, and every number up to the
 * highest one received must arrive. Does no I/O. Not thread-safe.
 */
final class PerfPayloadVerifier {
    private final PerfPayload payload = new PerfPayload();
    private final Map<Integer, LoadTestSequenceVerifier> runs = new LinkedHashMap<>();
    private long corrupt;
    private long duplicates;
    private long outOfOrder;

    /** Takes the value of the next record of a partition; null for a tombstone, which is no value of ours. */
    void read(int partition, ByteBuffer value) {
        if (value == null || !payload.isIntact(value) || !isCountable(PerfPayload.sequence(value))) {
            corrupt++;
            return;
        }
        LoadTestSequenceVerifier run =
                runs.computeIfAbsent(PerfPayload.runId(value), id -> new LoadTestSequenceVerifier());
        int sequence = (int) PerfPayload.sequence(value);
        duplicates += run.add(sequence) ? 0 : 1;
        outOfOrder += run.follow(partition, sequence) == sequence ? 0 : 1;
    }

    private static boolean isCountable(long sequence) {
        return sequence >= 0 && sequence < Integer.MAX_VALUE;
    }

    /** Values that are not as any run wrote them. */
    long corrupt() {
        return corrupt;
    }

    /** Values that had been read before. */
    long duplicates() {
        return duplicates;
    }

    /** Values that stood behind a later one of the same run and partition. */
    long outOfOrder() {
        return outOfOrder;
    }

    /** Sequence numbers that were not seen although a later one of the run was; of use once everything was read. */
    long missing() {
        return runs.values().stream()
                .mapToLong(LoadTestSequenceVerifier::gapCount)
                .sum();
    }

    /** How many runs of {@code perf produce} the values come from. */
    int runCount() {
        return runs.size();
    }

    /** Returns whether no value was corrupt, duplicated or out of order. Check {@link #missing} separately. */
    boolean isClean() {
        return corrupt == 0 && duplicates == 0 && outOfOrder == 0;
    }
}
