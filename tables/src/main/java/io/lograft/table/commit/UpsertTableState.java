package io.lograft.table.commit;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.Optional;

/**
 * What a table with one row for each key stores beside its offsets, as {@code "upsert":{"rows":2,"key":"(id
 * number)","truncation":[0,1799214674000000]}}.
 *
 * @param rows how many rows are not deleted
 * @param truncation the source table's newest {@code TRUNCATE}. Other partitions may still have older changes
 */
public record UpsertTableState(long rows, UpsertSource source, Optional<ChangeOrder> truncation) {
    static final UpsertTableState NEW = new UpsertTableState(0, UpsertSource.UNKNOWN, Optional.empty());

    JsonObject encoded() {
        JsonObject json = new JsonObject();
        json.addProperty("rows", rows);
        source.addTo(json);
        truncation.ifPresent(order -> {
            JsonArray pair = new JsonArray();
            pair.add(order.partition());
            pair.add(order.timeUs());
            json.add("truncation", pair);
        });
        return json;
    }

    static UpsertTableState decode(JsonObject json) {
        return new UpsertTableState(
                json.get("rows").getAsLong(),
                UpsertSource.decode(json),
                Optional.ofNullable(json.getAsJsonArray("truncation"))
                        .map(pair -> new ChangeOrder(
                                pair.get(0).getAsInt(), pair.get(1).getAsLong())));
    }
}
