package io.lograft.table.commit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.text.JsonTrees;
import io.lograft.cli.table.IcebergTableKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The offsets up to which a topic's records are committed to an Iceberg table. Every snapshot stores them, so the JSON
 * is short: one word for each partition from 0 on, which has the leader epoch only where that changes.
 *
 * <pre>{"version":2,"cluster":"…","topic":"…","errorRows":0,"offsets":"150:3 98 0:-1"}</pre>
 *
 * <p>Version 1 is still read. It has {@code "offsets":{"0":[150,3],"1":[98,3],"2":[0,-1]}}. Only a table with upserts
 * has version 3, so that earlier workers refuse it, and can continue all other tables.
 *
 * @param marks the offset and leader epoch of each partition; empty until the first commit
 * @param errorRows how many of the rows have an error
 * @param former the last offsets in the table's earlier source topics, by topic id, the oldest first. A restore may
 *     bring such a topic back. These offsets are stored as {@code "former":{"…":"150:3"}}
 * @param epochBase is added to the leader epochs in the rows, so that the rows of an adopted topic sort after those of
 *     earlier topics, whose epochs may be higher. It is stored unless it is 0
 * @param highestEpoch the highest leader epoch that the marks of this topic have had, or -1. A mark loses its epoch when
 *     it skips deleted records. It is stored unless a mark still has it
 * @param upsert empty if the table has a row for each record
 * @param compaction is stored only for a topic that has been compacted
 */
public record IcebergCommittedOffsets(
        TableSourceTopicId origin,
        Map<Integer, TableSourceOffset> marks,
        long errorRows,
        Map<String, Map<Integer, TableSourceOffset>> former,
        int epochBase,
        int highestEpoch,
        Optional<UpsertTableState> upsert,
        TableCompactionState compaction) {
    private static final int APPEND_VERSION = 2;
    private static final int UPSERT_VERSION = 3;
    private static final int FORMER_MAX = 20;

    public IcebergCommittedOffsets {
        marks = Map.copyOf(marks);
        former = Collections.unmodifiableMap(new LinkedHashMap<>(former));
        highestEpoch = Math.max(highestEpoch, highestEpochOf(marks));
    }

    /** Creates the position of a table that has had only one source topic. */
    public static IcebergCommittedOffsets ofOneTopic(
            TableSourceTopicId origin, Map<Integer, TableSourceOffset> marks, long errorRows) {
        return new IcebergCommittedOffsets(
                origin, marks, errorRows, Map.of(), 0, -1, Optional.empty(), TableCompactionState.NONE);
    }

    static int highestEpochOf(Map<Integer, TableSourceOffset> marks) {
        return marks.values().stream().mapToInt(TableSourceOffset::epoch).max().orElse(-1);
    }

    /** The position after a round, which may have adopted another topic. */
    IcebergCommittedOffsets movedTo(TableSourceTopicId next, Map<Integer, TableSourceOffset> nextMarks) {
        LinkedHashMap<String, Map<Integer, TableSourceOffset>> left = new LinkedHashMap<>(former);
        // A mirror's copy in another cluster continues the offsets, and may hand later ones back to the former topic.
        if (next.clusterId().equals(origin.clusterId())) {
            left.put(origin.topicId(), marks);
        }
        left.remove(next.topicId());
        if (left.size() > FORMER_MAX) {
            left.pollFirstEntry();
        }
        int highest = next.topicId().equals(origin.topicId()) ? highestEpoch : -1;
        return new IcebergCommittedOffsets(
                next, nextMarks, errorRows, left, epochOfRow(next, 0), highest, upsert, compaction);
    }

    /** Returns the {@code _epoch} of a record of this topic, or of another one that the table is adopting. */
    int epochOfRow(TableSourceTopicId topic, int leaderEpoch) {
        long base = epochBase;
        if (!topic.topicId().equals(origin.topicId())) {
            base += highestEpoch + 1L;
        }
        // A restore takes its epochs from the clock, so many adoptions could exceed the column. Offsets then decide.
        return (int) Math.min(base + leaderEpoch, Integer.MAX_VALUE);
    }

    /** How far the table has the records of a topic. Empty if it was never written from that one. */
    Optional<Map<Integer, TableSourceOffset>> marksIn(TableSourceTopicId topic) {
        return topic.topicId().equals(origin.topicId())
                ? Optional.of(marks)
                : Optional.ofNullable(former.get(topic.topicId()));
    }

    public static IcebergCommittedOffsets ofNewTable(TableSourceTopicId origin, IcebergTableKind kind) {
        IcebergCommittedOffsets first = IcebergCommittedOffsets.ofOneTopic(origin, Map.of(), 0);
        return kind == IcebergTableKind.UPSERT ? first.with(UpsertTableState.NEW) : first;
    }

    public IcebergTableKind kind() {
        return upsert.isPresent() ? IcebergTableKind.UPSERT : IcebergTableKind.APPEND;
    }

    public IcebergCommittedOffsets plusErrorRows(long count) {
        return new IcebergCommittedOffsets(
                origin, marks, errorRows + count, former, epochBase, highestEpoch, upsert, compaction);
    }

    IcebergCommittedOffsets with(UpsertTableState state) {
        return new IcebergCommittedOffsets(
                origin, marks, errorRows, former, epochBase, highestEpoch, Optional.of(state), compaction);
    }

    IcebergCommittedOffsets with(TableCompactionState state) {
        return new IcebergCommittedOffsets(origin, marks, errorRows, former, epochBase, highestEpoch, upsert, state);
    }

    public String encoded() {
        ObjectNode json = JsonTrees.newObject();
        json.put("version", upsert.isPresent() ? UPSERT_VERSION : APPEND_VERSION);
        json.put("cluster", origin.clusterId());
        json.put("topic", origin.topicId());
        json.put("errorRows", errorRows);
        json.put("offsets", encoded(marks));
        if (!former.isEmpty()) {
            ObjectNode topics = JsonTrees.newObject();
            former.forEach((id, last) -> topics.put(id, encoded(last)));
            json.set("former", topics);
        }
        if (epochBase != 0) {
            json.put("epochBase", epochBase);
        }
        if (highestEpoch > highestEpochOf(marks)) {
            json.put("highestEpoch", highestEpoch);
        }
        upsert.ifPresent(state -> json.set("upsert", state.encoded()));
        if (!compaction.equals(TableCompactionState.NONE)) {
            json.set("compaction", compaction.encoded());
        }
        return JsonTrees.write(json);
    }

    private static String encoded(Map<Integer, TableSourceOffset> marks) {
        List<String> words = new ArrayList<>();
        int epoch = 0;
        for (Map.Entry<Integer, TableSourceOffset> entry : new TreeMap<>(marks).entrySet()) {
            TableSourceOffset mark = entry.getValue();
            // A partition without an offset has an empty word.
            words.addAll(Collections.nCopies(entry.getKey() - words.size(), ""));
            words.add(mark.offset() + (mark.epoch() == epoch ? "" : ":" + mark.epoch()));
            epoch = mark.epoch();
        }
        return String.join(" ", words);
    }

    /** Throws an unchecked exception for any other text, and for the position of a later version. */
    public static IcebergCommittedOffsets decode(String text) {
        ObjectNode json = JsonTrees.parseObject(text);
        if (JsonTrees.intOf(json.get("version")) > UPSERT_VERSION) {
            throw new IllegalArgumentException("a later version of Lograft has written it");
        }
        Map<String, Map<Integer, TableSourceOffset>> former = new LinkedHashMap<>();
        if (json.has("former")) {
            JsonTrees.object(json.get("former")).forEachEntry((id, last) -> former.put(id, decodeMarks(last)));
        }
        return new IcebergCommittedOffsets(
                new TableSourceTopicId(JsonTrees.text(json.get("cluster")), JsonTrees.text(json.get("topic"))),
                decodeMarks(json.get("offsets")),
                JsonTrees.longOf(json.get("errorRows")),
                former,
                json.has("epochBase") ? JsonTrees.intOf(json.get("epochBase")) : 0,
                json.has("highestEpoch") ? JsonTrees.intOf(json.get("highestEpoch")) : -1,
                Optional.ofNullable(json.get("upsert")).map(JsonTrees::object).map(UpsertTableState::decode),
                json.has("compaction")
                        ? TableCompactionState.decode(JsonTrees.object(json.get("compaction")))
                        : TableCompactionState.NONE);
    }

    private static Map<Integer, TableSourceOffset> decodeMarks(JsonNode offsets) {
        return offsets.isObject() ? decodePairs(JsonTrees.object(offsets)) : decodeWords(JsonTrees.text(offsets));
    }

    private static Map<Integer, TableSourceOffset> decodeWords(String offsets) {
        Map<Integer, TableSourceOffset> marks = new HashMap<>();
        String[] words = offsets.split(" ", -1);
        int epoch = 0;
        for (int partition = 0; partition < words.length; partition++) {
            if (!words[partition].isEmpty()) {
                String[] parts = words[partition].split(":", 2);
                epoch = parts.length == 2 ? Integer.parseInt(parts[1]) : epoch;
                marks.put(partition, new TableSourceOffset(Long.parseLong(parts[0]), epoch));
            }
        }
        return marks;
    }

    private static Map<Integer, TableSourceOffset> decodePairs(ObjectNode offsets) {
        Map<Integer, TableSourceOffset> marks = new HashMap<>();
        offsets.forEachEntry((partition, value) -> {
            ArrayNode pair = JsonTrees.array(value);
            marks.put(
                    Integer.valueOf(partition),
                    new TableSourceOffset(JsonTrees.longOf(pair.get(0)), JsonTrees.intOf(pair.get(1))));
        });
        return marks;
    }
}
