package io.lograft.table.commit;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.Optional;

/**
 * What a table with one row for each key stores beside its offsets, as {@code "upsert":{"rows":2,"key":"(id
 * number)","truncation":[0,1799214674000000]}}.
 *
 * @param rows how many rows are not deleted
 * @param keyForm the names and types of the keys' fields; empty before the first key. Keys of another form cannot be
 *     compared with the rows
 * @param truncation the source table's newest {@code TRUNCATE}. Other partitions may still have older changes
 */
public record UpsertTableState(long rows, Optional<String> keyForm, Optional<ChangeOrder> truncation) {
    static final UpsertTableState NEW = new UpsertTableState(0, Optional.empty(), Optional.empty());

    JsonObject encoded() {
        JsonObject json = new JsonObject();
        json.addProperty("rows", rows);
        keyForm.ifPresent(form -> json.addProperty("key", form));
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
                Optional.ofNullable(json.get("key")).map(JsonElement::getAsString),
                Optional.ofNullable(json.getAsJsonArray("truncation"))
                        .map(pair -> new ChangeOrder(
                                pair.get(0).getAsInt(), pair.get(1).getAsLong())));
    }
}
