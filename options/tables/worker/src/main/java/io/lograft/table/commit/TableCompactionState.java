package io.lograft.table.commit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.text.JsonTrees;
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

    ObjectNode encoded() {
        ObjectNode offsets = JsonTrees.newObject();
        new TreeMap<>(settled).forEach((partition, offset) -> offsets.put(partition.toString(), offset));
        ObjectNode json = JsonTrees.newObject();
        json.put("completeAt", completeAtMs);
        json.set("settled", offsets);
        return json;
    }

    static TableCompactionState decode(ObjectNode json) {
        Map<Integer, Long> settled = new HashMap<>();
        JsonTrees.object(json.get("settled"))
                .forEachEntry((partition, offset) -> settled.put(Integer.valueOf(partition), JsonTrees.longOf(offset)));
        return new TableCompactionState(JsonTrees.longOf(json.get("completeAt")), settled);
    }
}
