package com.example.shop;

import io.lograft.client.Lograft;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the invoices in a consumer group, and books them in the database. An invoice's offset is committed only after
 * it is booked. If booking throws, the process ends, and its next run begins with that invoice.
 */
final class Bookkeeper {
    private static final Logger LOG = LoggerFactory.getLogger(Bookkeeper.class);

    private Bookkeeper() {}

    static void run() throws SQLException {
        try (Connection db = Database.connect();
                Lograft cluster = Shop.connect()) {
            // Closing waits for the current invoice, commits the offsets, and leaves the group.
            Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
            cluster.consumer("shop-bookkeeper")
                    .subscribe(Shop.INVOICES)
                    .process(record -> book(db, Invoice.parse(record.valueText())));
        }
    }

    /** Books an invoice. After a crash an invoice can be delivered again, and then it replaces its own row. */
    private static void book(Connection db, Invoice invoice) throws SQLException {
        try (PreparedStatement merge =
                db.prepareStatement("MERGE INTO bookings (order_id, cents) KEY (order_id) VALUES (?, ?)")) {
            merge.setLong(1, invoice.orderId());
            merge.setLong(2, invoice.cents());
            merge.executeUpdate();
        }
        db.commit();
        LOG.info("booked invoice {} with {} cents", invoice.orderId(), invoice.cents());
    }
}
