package com.example.shop;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Places orders, as the shop's web site would. An order and its outbox row are in one database transaction, so both
 * exist or neither does. That also holds if the process is stopped, so it needs no shutdown hook.
 */
final class OrderGenerator {
    private static final Logger LOG = LoggerFactory.getLogger(OrderGenerator.class);
    /** The {@link Mailer} has to retry the third address, and rejects the fourth. */
    private static final List<String> CUSTOMERS =
            List.of("ann@example.com", "bob@example.com", "carol@busy.example", "dave");

    private static final long PRICE_CENTS = 1000;
    private static final long PAUSE_MS = 20;

    private OrderGenerator() {}

    static void run(long count) throws SQLException, InterruptedException {
        try (Connection db = Database.connect()) {
            for (long i = 0; i < count; i++) {
                Order order = insertOrder(db, CUSTOMERS.get((int) (i % CUSTOMERS.size())), PRICE_CENTS);
                insertOutboxRow(db, order);
                db.commit();
                LOG.info("placed order {}", order.id());
                Thread.sleep(PAUSE_MS);
            }
        }
    }

    private static Order insertOrder(Connection db, String customer, long cents) throws SQLException {
        try (PreparedStatement insert = db.prepareStatement(
                "INSERT INTO orders (customer, cents) VALUES (?, ?)", Statement.RETURN_GENERATED_KEYS)) {
            insert.setString(1, customer);
            insert.setLong(2, cents);
            insert.executeUpdate();
            ResultSet keys = insert.getGeneratedKeys();
            keys.next();
            return new Order(keys.getLong(1), customer, cents);
        }
    }

    private static void insertOutboxRow(Connection db, Order order) throws SQLException {
        try (PreparedStatement insert =
                db.prepareStatement("INSERT INTO outbox (record_key, record_value) VALUES (?, ?)")) {
            insert.setString(1, order.customer());
            insert.setString(2, order.text());
            insert.executeUpdate();
        }
    }
}
