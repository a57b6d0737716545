package com.example.shop;

import io.lograft.client.Lograft;
import io.lograft.client.NamedProducer;
import io.lograft.client.ProducerRecord;
import io.lograft.model.TopicPartition;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Writes each row of the outbox to the topic of orders exactly once. Several relays may run at once.
 *
 * <p>The relay is a named producer, so the brokers drop a record whose sequence they have already written. Sequences must
 * rise, and the ids of the rows do not: a database can commit id 5 after id 6. So the relay numbers the rows itself, and
 * commits the numbers before it sends them. After a crash, or in another relay, a row is sent with the same number again.
 */
final class OutboxRelay {
    private static final String NAME = "shop-outbox";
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
                NamedProducer producer = cluster.namedProducer(NAME)) {
            while (!isStopping) {
                Map<TopicPartition, Long> written = cluster.lastSequences(NAME, Shop.ORDERS);
                requireNoForgottenRows(db, written);
                numberNewRows(db, Collections.max(written.values()));
                long lastSent = sendNumberedRows(db, producer);
                if (lastSent > 0) {
                    deleteRowsUpTo(db, lastSent);
                } else {
                    Thread.sleep(IDLE_PAUSE_MS);
                }
            }
        } finally {
            ended.complete(null);
        }
    }

    /** A partition forgets the relay's name after a day, and would then write a row that it has already a second time. */
    private static void requireNoForgottenRows(Connection db, Map<TopicPartition, Long> written) throws SQLException {
        try (Statement select = db.createStatement()) {
            ResultSet old = select.executeQuery(
                    "SELECT DISTINCT record_key FROM outbox WHERE added < CURRENT_TIMESTAMP - INTERVAL '23' HOUR");
            while (old.next()) {
                if (written.get(new TopicPartition(Shop.ORDERS, partitionOf(old.getString(1)))) == 0) {
                    throw new IllegalStateException("the brokers may have forgotten which of the old rows they have");
                }
            }
        }
    }

    private static void numberNewRows(Connection db, long lastWritten) throws SQLException {
        try (Statement sql = db.createStatement();
                PreparedStatement update = db.prepareStatement("UPDATE outbox SET seq = ? WHERE id = ?")) {
            // The lock lets one relay number at a time, so no number is committed after a higher one.
            long last = queryLong(sql, "SELECT last_seq FROM outbox_counter FOR UPDATE");
            if (lastWritten > last) {
                throw new IllegalStateException("the database has gone back: the topic has sequence " + lastWritten
                        + ", and the outbox only " + last);
            }
            // With the clock, a restored database does not reuse numbers that a former relay may still send.
            long clock = queryLong(sql, "SELECT EXTRACT(EPOCH FROM CURRENT_TIMESTAMP) * 10000");
            ResultSet rows = sql.executeQuery("SELECT id FROM outbox WHERE seq IS NULL ORDER BY id LIMIT 500");
            while (rows.next()) {
                last = Math.max(last, clock) + 1;
                update.setLong(1, last);
                update.setLong(2, rows.getLong("id"));
                update.executeUpdate();
            }
            sql.executeUpdate("UPDATE outbox_counter SET last_seq = " + last + " WHERE last_seq < " + last);
        }
        db.commit();
    }

    private static long queryLong(Statement sql, String query) throws SQLException {
        ResultSet row = sql.executeQuery(query);
        row.next();
        return row.getLong(1);
    }

    /** Returns the last number once all rows are acknowledged, or 0 without rows. If one fails, the relay ends. */
    private static long sendNumberedRows(Connection db, NamedProducer producer) throws SQLException {
        long last = 0;
        try (Statement select = db.createStatement()) {
            ResultSet rows = select.executeQuery("SELECT * FROM outbox WHERE seq IS NOT NULL ORDER BY seq");
            while (rows.next()) {
                String key = rows.getString("record_key");
                ProducerRecord record = ProducerRecord.of(Shop.ORDERS, key, rows.getString("record_value"));
                last = rows.getLong("seq");
                // If a later row passed a refused one, the brokers could take that one for a repeat.
                producer.send(record.withPartition(partitionOf(key)), last).join();
            }
        }
        return last;
    }

    /** A row that is sent again must go to the same partition, also if the topic has got more of them. */
    private static int partitionOf(String key) {
        return Math.floorMod(key.hashCode(), Shop.PARTITIONS);
    }

    /** Another relay may have numbered later rows, which are not written yet. */
    private static void deleteRowsUpTo(Connection db, long lastSent) throws SQLException {
        try (Statement delete = db.createStatement()) {
            delete.executeUpdate("DELETE FROM outbox WHERE seq <= " + lastSent);
        }
        db.commit();
    }
}
