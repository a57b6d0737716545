package io.lograft.table;

import io.lograft.table.IcebergCommitRecordBuffer.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Collects the records that one commit skips with {@code --skip-invalid}, and describes them in a note of limited size. */
final class SkippedRecords {
    private static final int PARTITIONS_MAX = 10;
    private static final int OFFSETS_MAX = 10;

    private final Map<Integer, List<Long>> laterOffsets = new TreeMap<>();
    private int count;
    private String first;

    /** The description says where the record is, and what is wrong with it. */
    void add(Entry record, String description) {
        if (count++ == 0) {
            first = description.replaceAll("\\R", " ");
        } else {
            laterOffsets
                    .computeIfAbsent(record.partition(), partition -> new ArrayList<>())
                    .add(record.offset());
        }
    }

    List<String> notes() {
        if (count <= 1) {
            return count == 0 ? List.of() : List.of("skipped " + first);
        }
        String later = laterOffsets.entrySet().stream()
                .limit(PARTITIONS_MAX)
                .map(entry -> listed(entry.getValue()) + " of partition " + entry.getKey())
                .collect(Collectors.joining("; "));
        return List.of("skipped " + count + " invalid records, first " + first + "; then " + later
                + (laterOffsets.size() > PARTITIONS_MAX ? "; and some in other partitions" : ""));
    }

    private static String listed(List<Long> offsets) {
        int more = offsets.size() - OFFSETS_MAX;
        return (offsets.size() == 1 ? "offset " : "offsets ")
                + offsets.stream().limit(OFFSETS_MAX).map(String::valueOf).collect(Collectors.joining(", "))
                + (more > 0 ? " and " + more + " more up to " + offsets.getLast() : "");
    }
}
