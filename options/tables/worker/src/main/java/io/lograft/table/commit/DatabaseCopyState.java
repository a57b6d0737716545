package io.lograft.table.commit;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.text.JsonTrees;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a table of Debezium's changes knows about its source, and why it may differ from it. All times are those at
 * which Debezium captured the changes.
 *
 * @param formerColumnIds the columns that the source's row has had, but has lost, in ascending order
 * @param snapshotUs the time at which the newest snapshot has begun. An incremental one does not mark its start, so
 *     each of its records counts
 * @param snapshotProgress whether the newest snapshot is known to be unfinished
 * @param formerRowsSinceUs the time since which updates have had their former rows, or {@link Long#MAX_VALUE}
 * @param doubts ordered by their times. The last one stays after its rows have gone, because another partition may
 *     still have older records
 * @param unconfirmedRows how many rows are not newer than the last doubt
 */
public record DatabaseCopyState(
        Change newest,
        List<Integer> formerColumnIds,
        long snapshotUs,
        SnapshotProgress snapshotProgress,
        long formerRowsSinceUs,
        List<Doubt> doubts,
        long unconfirmedRows) {
    public static final DatabaseCopyState NEW = new DatabaseCopyState(
            new Change(ChangeOrder.NO_TIME, Phase.STREAM, List.of()),
            List.of(),
            ChangeOrder.NO_TIME,
            new SnapshotProgress(ChangeOrder.NO_TIME, ChangeOrder.NO_TIME),
            Long.MAX_VALUE,
            List.of(),
            0);

    /** Where a change stands in a full snapshot. An incremental snapshot is a part of the stream. */
    public enum Phase {
        STREAM,
        SNAPSHOT_START,
        SNAPSHOT,
        SNAPSHOT_END
    }

    /**
     * What a change shows of its source table.
     *
     * @param columnIds the table's columns for the source's columns, in the source's order; empty if they are unknown.
     *     They include those that the table's owner has dropped
     */
    public record Change(long timeUs, Phase phase, List<Integer> columnIds) {}

    /**
     * The times of the newest records of snapshots, which may be read in any order.
     *
     * @param continuedUs that of a record after which its full snapshot has further ones
     * @param endedUs that of a full snapshot's last record, or of any record of an incremental one, which marks no end
     */
    public record SnapshotProgress(long continuedUs, long endedUs) {
        /** Returns the progress after this record of a snapshot. */
        public SnapshotProgress after(Change read) {
            return switch (read.phase()) {
                case SNAPSHOT_START, SNAPSHOT -> new SnapshotProgress(Math.max(continuedUs, read.timeUs()), endedUs);
                case SNAPSHOT_END, STREAM -> new SnapshotProgress(continuedUs, Math.max(endedUs, read.timeUs()));
            };
        }

        public boolean isUnfinished() {
            return continuedUs > endedUs;
        }
    }

    /**
     * A reason why rows may differ from the source.
     *
     * @param upToUs the rows up to this time are concerned
     * @param voidAfterUs a truncation after this time ends the doubt
     * @param mayLackRows true if rows may also be missing, until a snapshot follows
     */
    public record Doubt(String cause, long upToUs, long voidAfterUs, boolean mayLackRows) {}

    /** Returns the time up to which rows are unconfirmed, or {@link ChangeOrder#NO_TIME}. */
    public long unconfirmedUpToUs() {
        return doubts.isEmpty() ? ChangeOrder.NO_TIME : doubts.getLast().upToUs();
    }

    /** Says how and why the table may differ from its source. The text is empty if there is no sign of that. */
    public String difference() {
        if (unconfirmedRows == 0 && doubts.stream().noneMatch(Doubt::mayLackRows)) {
            return "";
        }
        String what = unconfirmedRows == 0
                ? "the table may lack rows of its source"
                : unconfirmedRows + (unconfirmedRows == 1 ? " row" : " rows")
                        + " may differ from the source (_change_time_us <= " + unconfirmedUpToUs() + ")";
        return what + ": " + doubts.stream().map(Doubt::cause).collect(Collectors.joining("; "));
    }

    ObjectNode encoded() {
        ObjectNode json = JsonTrees.newObject();
        json.put("time", newest.timeUs());
        json.put("phase", newest.phase().name());
        json.put("columns", asRanges(newest.columnIds()));
        json.put("formerColumns", asRanges(formerColumnIds));
        json.put("snapshot", snapshotUs);
        json.put("snapshotContinued", snapshotProgress.continuedUs());
        json.put("snapshotEnded", snapshotProgress.endedUs());
        json.put("formerRows", formerRowsSinceUs);
        ArrayNode all = JsonTrees.newArray();
        for (Doubt doubt : doubts) {
            ArrayNode parts = JsonTrees.newArray();
            parts.add(doubt.cause());
            parts.add(doubt.upToUs());
            parts.add(doubt.voidAfterUs());
            parts.add(doubt.mayLackRows());
            all.add(parts);
        }
        json.set("doubts", all);
        json.put("unconfirmed", unconfirmedRows);
        return json;
    }

    /** Each snapshot of the table stores the ids, so they are written as in {@code 16-40 43-43}. */
    private static String asRanges(List<Integer> ids) {
        List<String> ranges = new ArrayList<>();
        int first = 0;
        for (int next = 1; next <= ids.size(); next++) {
            if (next == ids.size() || ids.get(next) != ids.get(next - 1) + 1) {
                ranges.add(ids.get(first) + "-" + ids.get(next - 1));
                first = next;
            }
        }
        return String.join(" ", ranges);
    }

    static DatabaseCopyState decode(ObjectNode json) {
        return new DatabaseCopyState(
                new Change(
                        JsonTrees.longOf(json.get("time")),
                        Phase.valueOf(JsonTrees.text(json.get("phase"))),
                        idsIn(JsonTrees.text(json.get("columns")))),
                idsIn(JsonTrees.text(json.get("formerColumns"))),
                JsonTrees.longOf(json.get("snapshot")),
                new SnapshotProgress(
                        JsonTrees.longOf(json.get("snapshotContinued")), JsonTrees.longOf(json.get("snapshotEnded"))),
                JsonTrees.longOf(json.get("formerRows")),
                JsonTrees.array(json.get("doubts"))
                        .valueStream()
                        .map(JsonTrees::array)
                        .map(parts -> new Doubt(
                                JsonTrees.text(parts.get(0)),
                                JsonTrees.longOf(parts.get(1)),
                                JsonTrees.longOf(parts.get(2)),
                                parts.required(3).booleanValue()))
                        .toList(),
                JsonTrees.longOf(json.get("unconfirmed")));
    }

    private static List<Integer> idsIn(String ranges) {
        return Stream.of(ranges.split(" ", -1))
                .filter(range -> !range.isEmpty())
                .map(range -> range.split("-", 2))
                .flatMap(ends -> IntStream.rangeClosed(Integer.parseInt(ends[0]), Integer.parseInt(ends[1]))
                        .boxed())
                .toList();
    }
}
