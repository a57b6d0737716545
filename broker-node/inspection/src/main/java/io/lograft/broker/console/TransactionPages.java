package io.lograft.broker.console;

import io.lograft.broker.report.Json;
import io.lograft.broker.report.TransactionJson;
import io.lograft.client.TransactionAdmin;
import io.lograft.client.TransactionDescription;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The JSON of the page about transactions. The coordinators leave out what the user may not see. */
record TransactionPages(TransactionAdmin transactions, Query query) {
    /** A transaction may have 10,000 partitions, and a page has 50 transactions. */
    private static final int PARTITIONS_SHOWN_MAX = 10;

    Map<String, Object> list() {
        List<TransactionDescription> all =
                query.text("show").equals("all") ? transactions.list() : transactions.listOpen();
        Instant now = Instant.now();
        return query.page(
                TransactionJson.oldestFirst(all.stream()
                        .filter(one -> query.admits(one.transactionalId()))
                        .toList()),
                one -> row(one, now));
    }

    private static Map<String, Object> row(TransactionDescription transaction, Instant now) {
        Map<String, Object> row = TransactionJson.of(transaction, now);
        row.put("partitionCount", transaction.partitions().size());
        row.put(
                "partitions",
                transaction.partitions().stream()
                        .limit(PARTITIONS_SHOWN_MAX)
                        .map(one -> Json.object("topic", one.topic(), "partition", one.partition()))
                        .toList());
        return row;
    }
}
