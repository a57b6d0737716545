package io.lograft.client.core.queue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/** An inclusive range of offsets that a consumer of a queue has acquired or is acknowledging. */
public record LeasedOffsetRange(long first, long last) {

    /** Merges offsets into ranges. They may be unordered and contain duplicates. */
    static List<LeasedOffsetRange> of(LongStream offsets) {
        long[] sorted = offsets.sorted().distinct().toArray();
        List<LeasedOffsetRange> runs = new ArrayList<>();
        int first = 0;
        for (int at = 0; at < sorted.length; at++) {
            if (at + 1 == sorted.length || sorted[at + 1] != sorted[at] + 1) {
                runs.add(new LeasedOffsetRange(sorted[first], sorted[at]));
                first = at + 1;
            }
        }
        return runs;
    }

    static boolean contain(List<LeasedOffsetRange> runs, long offset) {
        for (LeasedOffsetRange run : runs) {
            if (run.first <= offset && offset <= run.last) {
                return true;
            }
        }
        return false;
    }
}
