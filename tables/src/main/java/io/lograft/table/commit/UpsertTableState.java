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
 * @param copy empty until the table has had one of Debezium's changes
 */
public record UpsertTableState(
        long rows, UpsertSource source, Optional<ChangeOrder> truncation, Optional<DatabaseCopyState> copy) {
    static final UpsertTableState NEW =
            new UpsertTableState(0, UpsertSource.UNKNOWN, Optional.empty(), Optional.empty());

    /** Returns true if Lograft 0.8.0 has written Debezium's changes to the table, and no later version has since. */
    public boolean isUnreviewedCopy() {
        return copy.isEmpty() && !source.table().isEmpty();
    }

    /** Says how and why the table may differ from a database's table. The text is empty if there is no sign of that. */
    public String difference() {
        return copy.map(DatabaseCopyState::difference).orElse("");
    }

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
        copy.ifPresent(state -> json.add("copy", state.encoded()));
        return json;
    }

    static UpsertTableState decode(JsonObject json) {
        return new UpsertTableState(
                json.get("rows").getAsLong(),
                UpsertSource.decode(json),
                Optional.ofNullable(json.getAsJsonArray("truncation"))
                        .map(pair -> new ChangeOrder(
                                pair.get(0).getAsInt(), pair.get(1).getAsLong())),
                Optional.ofNullable(json.getAsJsonObject("copy")).map(DatabaseCopyState::decode));
    }
}
