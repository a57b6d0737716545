package io.lograft.table;

import io.lograft.record.RecordHeader;
import io.lograft.table.commit.TableSourceOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** A database table that changes at random and sends its changes to a topic, as Debezium does. */
final class SourceDatabaseModel {
    private static final int KEYS = 12;

    record SourceRow(String name, String body) {}

    /** The row is null for a deletion, and the id also for a truncation. */
    private record Change(int partition, long offset, Integer id, SourceRow row) {}

    private final Random random;
    private final UpsertRig topic;
    private final Map<Integer, SourceRow> rows = new TreeMap<>();
    private final List<Change> history = new ArrayList<>();
    private final Map<Integer, Integer> homes = new HashMap<>();
    private String idType = "int32";
    private long timeUs = 1_000_000;

    SourceDatabaseModel(Random random, UpsertRig topic) {
        this.random = random;
        this.topic = topic;
    }

    void change() {
        int id = random.nextInt(KEYS);
        int otherId = random.nextInt(KEYS);
        SourceRow old = rows.get(id);
        int draw = random.nextInt(100);
        if (draw == 0) {
            truncate();
        } else if (draw == 1) {
            topic.addPartition();
            moveKeys();
        } else if (draw == 2) {
            idType = idType.equals("int32") ? "int64" : "int32";
            moveKeys();
        } else if (old == null || draw < 30) {
            upsert(old == null ? "c" : "u", id, new SourceRow("name" + timeUs, "body" + timeUs), List.of());
        } else if (draw < 50) {
            delete(id);
        } else if (draw < 60 && !rows.containsKey(otherId)) {
            delete(id);
            upsert("c", otherId, old, DebeziumRecords.formerKey(id));
        } else {
            upsert("u", id, new SourceRow("name" + timeUs, old.body()), List.of());
        }
    }

    private int partitionOf(int id) {
        return homes.computeIfAbsent(id, first -> random.nextInt(topic.partitionCount()));
    }

    private void moveKeys() {
        homes.clear();
    }

    private void upsert(String operation, int id, SourceRow row, List<RecordHeader> headers) {
        rows.put(id, row);
        send(partitionOf(id), id, row, change(operation, DebeziumRecords.row(id, row.name(), row.body())), headers);
    }

    private void delete(int id) {
        rows.remove(id);
        send(partitionOf(id), id, null, change("d", null), List.of());
        if (random.nextBoolean()) {
            // A tombstone has only the record's timestamp, in milliseconds.
            timeUs += 1_000 - timeUs % 1_000;
            send(partitionOf(id), id, null, null, List.of());
        }
    }

    private void truncate() {
        rows.clear();
        send(random.nextInt(topic.partitionCount()), null, null, change("t", null), List.of());
    }

    /** Many changes share a millisecond. */
    private byte[] change(String operation, String after) {
        timeUs += 1 + random.nextInt(50);
        return DebeziumRecords.change(DebeziumRecords.COLUMNS, operation, after, timeUs);
    }

    private void send(int partition, Integer id, SourceRow row, byte[] value, List<RecordHeader> headers) {
        byte[] key = id == null ? null : DebeziumRecords.key(idType, id);
        history.add(new Change(partition, topic.produce(partition, timeUs / 1_000, key, value, headers), id, row));
    }

    /** Returns the rows that the changes below these offsets leave, if they are applied in their true order. */
    Map<Integer, SourceRow> rowsAt(Map<Integer, TableSourceOffset> marks) {
        Map<Integer, SourceRow> then = new TreeMap<>();
        for (Change change : history) {
            if (change.offset()
                    >= marks.getOrDefault(change.partition(), TableSourceOffset.at(0))
                            .offset()) {
                continue;
            }
            if (change.id() == null) {
                then.clear();
            } else {
                then.compute(change.id(), (id, old) -> change.row());
            }
        }
        return then;
    }

    Map<Integer, SourceRow> rows() {
        return rows;
    }
}
