package io.lograft.table.commit;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Which records a table has. It is stored as JSON, with an offset and a leader epoch for each partition:
 *
 * <pre>{"version":1,"cluster":"…","topic":"…","errorRows":0,"offsets":{"0":[150,3],"1":[0,-1]}}</pre>
 *
 * @param marks empty until the first commit
 * @param errorRows how many of the rows have an error
 */
public record TablePosition(TopicOrigin origin, Map<Integer, ReadMark> marks, long errorRows) {
    private static final int VERSION = 1;

    public TablePosition {
        marks = Map.copyOf(marks);
    }

    public static TablePosition ofNewTable(TopicOrigin origin) {
        return new TablePosition(origin, Map.of(), 0);
    }

    public TablePosition plusErrorRows(long count) {
        return new TablePosition(origin, marks, errorRows + count);
    }

    public String encoded() {
        JsonObject offsets = new JsonObject();
        new TreeMap<>(marks).forEach((partition, mark) -> {
            JsonArray pair = new JsonArray();
            pair.add(mark.offset());
            pair.add(mark.epoch());
            offsets.add(partition.toString(), pair);
        });
        JsonObject json = new JsonObject();
        json.addProperty("version", VERSION);
        json.addProperty("cluster", origin.clusterId());
        json.addProperty("topic", origin.topicId());
        json.addProperty("errorRows", errorRows);
        json.add("offsets", offsets);
        return json.toString();
    }

    /** Throws an unchecked exception for any other text, and for the position of a later version. */
    public static TablePosition decode(String text) {
        JsonObject json = JsonParser.parseString(text).getAsJsonObject();
        if (json.get("version").getAsInt() != VERSION) {
            throw new IllegalArgumentException("a later version of Lograft has written it");
        }
        Map<Integer, ReadMark> marks = new HashMap<>();
        json.getAsJsonObject("offsets").asMap().forEach((partition, value) -> {
            JsonArray pair = value.getAsJsonArray();
            marks.put(
                    Integer.valueOf(partition),
                    new ReadMark(pair.get(0).getAsLong(), pair.get(1).getAsInt()));
        });
        return new TablePosition(
                new TopicOrigin(
                        json.get("cluster").getAsString(), json.get("topic").getAsString()),
                marks,
                json.get("errorRows").getAsLong());
    }
}
