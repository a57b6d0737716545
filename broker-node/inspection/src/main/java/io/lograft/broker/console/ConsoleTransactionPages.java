package io.lograft.broker.console;

import io.lograft.broker.console.ConsoleQueryParameters.Paged;
import io.lograft.broker.report.Json;
import io.lograft.broker.report.TransactionJson;
import io.lograft.client.TransactionAdmin;
import io.lograft.client.TransactionDescription;
import java.time.Instant;
import java.util.List;

/** Builds the JSON for the web console's transaction page. The coordinators omit what the user may not see. */
record ConsoleTransactionPages(TransactionAdmin transactions, ConsoleQueryParameters query) {
    /** A transaction may have 10,000 partitions, and a page has 50 transactions. */
    private static final int PARTITIONS_SHOWN_MAX = 10;

    record TransactionList(@Json.Flat Paged<TransactionRow> page) {}

    record TransactionRow(@Json.Flat TransactionJson.Transaction transaction, int partitionCount) {}

    TransactionList list() {
        List<TransactionDescription> all =
                query.text("show").equals("all") ? transactions.list() : transactions.listOpen();
        Instant now = Instant.now();
        return new TransactionList(query.page(
                TransactionJson.oldestFirst(all.stream()
                        .filter(one -> query.matchesFilter(one.transactionalId()))
                        .toList()),
                one -> row(one, now)));
    }

    private static TransactionRow row(TransactionDescription transaction, Instant now) {
        return new TransactionRow(
                TransactionJson.of(transaction, now, PARTITIONS_SHOWN_MAX),
                transaction.partitions().size());
    }
}
