package io.lograft.table.commit;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.text.JsonTrees;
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

    ObjectNode encoded() {
        ObjectNode json = JsonTrees.newObject();
        json.put("rows", rows);
        source.addTo(json);
        truncation.ifPresent(order -> {
            ArrayNode pair = JsonTrees.newArray();
            pair.add(order.partition());
            pair.add(order.timeUs());
            json.set("truncation", pair);
        });
        copy.ifPresent(state -> json.set("copy", state.encoded()));
        return json;
    }

    static UpsertTableState decode(ObjectNode json) {
        return new UpsertTableState(
                JsonTrees.longOf(json.get("rows")),
                UpsertSource.decode(json),
                Optional.ofNullable(json.get("truncation"))
                        .map(pair -> new ChangeOrder(JsonTrees.intOf(pair.get(0)), JsonTrees.longOf(pair.get(1)))),
                Optional.ofNullable(json.get("copy")).map(JsonTrees::object).map(DatabaseCopyState::decode));
    }
}
