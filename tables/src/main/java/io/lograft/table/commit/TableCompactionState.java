package io.lograft.table.commit;

import com.google.gson.JsonObject;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a table stores in order to notice that compaction has overtaken it, as {@code
 * "compaction":{"completeAt":1799214674000,"settled":{"0":150}}}.
 *
 * @param completeAtMs when the table last had all records of its topic, or began to read it. It is 0 if that is unknown,
 *     and for a table without upserts
 * @param settled for each partition, an offset beyond the table's position, below which what compaction has removed is
 *     harmless or noted already
 */
public record TableCompactionState(long completeAtMs, Map<Integer, Long> settled) {
    public static final TableCompactionState NONE = new TableCompactionState(0, Map.of());

    public TableCompactionState {
        settled = Map.copyOf(settled);
    }

    JsonObject encoded() {
        JsonObject offsets = new JsonObject();
        new TreeMap<>(settled).forEach((partition, offset) -> offsets.addProperty(partition.toString(), offset));
        JsonObject json = new JsonObject();
        json.addProperty("completeAt", completeAtMs);
        json.add("settled", offsets);
        return json;
    }

    static TableCompactionState decode(JsonObject json) {
        Map<Integer, Long> settled = new HashMap<>();
        json.getAsJsonObject("settled")
                .asMap()
                .forEach((partition, offset) -> settled.put(Integer.valueOf(partition), offset.getAsLong()));
        return new TableCompactionState(json.get("completeAt").getAsLong(), settled);
    }
}
