package com.example.shop;

import io.lograft.client.Lograft;
import io.lograft.client.NamedProducer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.RecordMetadata;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Writes each row of the outbox to the topic of orders exactly once. Run only one relay at a time.
 *
 * <p>The relay is a named producer, so the brokers drop a record whose sequence they have already written. Sequences must
 * rise, and the ids of the rows do not: a database can commit id 5 after id 6. So the relay numbers the rows itself, and
 * commits the numbers before it sends them. After a crash it sends the same rows with the same numbers again.
 */
final class OutboxRelay {
    private static final long IDLE_PAUSE_MS = 100;

    private static volatile boolean isStopping;

    private OutboxRelay() {}

    static void run() throws SQLException, InterruptedException {
        // Closing the cluster would close the producer in the middle of a round. So this hook waits for the loop.
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            isStopping = true;
            ended.join();
        }));
        try (Connection db = Database.connect();
                Lograft cluster = Shop.connect();
                NamedProducer producer = cluster.namedProducer("shop-outbox")) {
            while (!isStopping) {
                numberNewRows(db);
                if (sendNumberedRows(db, producer) > 0) {
                    deleteNumberedRows(db);
                } else {
                    Thread.sleep(IDLE_PAUSE_MS);
                }
            }
        } finally {
            ended.complete(null);
        }
    }

    private static void numberNewRows(Connection db) throws SQLException {
        try (Statement select = db.createStatement();
                PreparedStatement update =
                        db.prepareStatement("UPDATE outbox SET seq = NEXT VALUE FOR outbox_seq WHERE id = ?")) {
            ResultSet rows = select.executeQuery("SELECT id FROM outbox WHERE seq IS NULL ORDER BY id LIMIT 500");
            while (rows.next()) {
                update.setLong(1, rows.getLong("id"));
                update.executeUpdate();
            }
        }
        db.commit();
    }

    /** Returns the count of the rows once all are acknowledged. If one fails, this throws, and the relay ends. */
    private static int sendNumberedRows(Connection db, NamedProducer producer) throws SQLException {
        List<CompletableFuture<RecordMetadata>> sends = new ArrayList<>();
        try (Statement select = db.createStatement()) {
            ResultSet rows = select.executeQuery("SELECT * FROM outbox WHERE seq IS NOT NULL ORDER BY seq");
            while (rows.next()) {
                ProducerRecord record =
                        ProducerRecord.of(Shop.ORDERS, rows.getString("record_key"), rows.getString("record_value"));
                sends.add(producer.send(record, rows.getLong("seq")));
            }
        }
        sends.forEach(CompletableFuture::join);
        return sends.size();
    }

    private static void deleteNumberedRows(Connection db) throws SQLException {
        try (Statement delete = db.createStatement()) {
            delete.executeUpdate("DELETE FROM outbox WHERE seq IS NOT NULL");
        }
        db.commit();
    }
}
