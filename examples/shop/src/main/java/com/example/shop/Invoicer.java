package com.example.shop;

import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.client.ProducerRecord;
import java.util.List;

/**
 * Writes exactly one invoice for each order. The stage commits the invoices and the offsets of their orders in one
 * transaction. After a failure it may call the function again for an order, so the function has no other effects.
 */
final class Invoicer {
    private static final String GROUP = "shop-invoicer";
    /** Each running instance needs an id of its own, and keeps it across restarts. */
    private static final String TRANSACTIONAL_ID = "shop-invoicer-1";

    private Invoicer() {}

    static void run() {
        try (Lograft cluster = Shop.connect()) {
            // Closing lets the open transaction end, and leaves the group.
            Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
            cluster.stage(GROUP, TRANSACTIONAL_ID).run(List.of(Shop.ORDERS), Invoicer::bill);
        }
    }

    private static List<ProducerRecord> bill(ConsumerRecord record) {
        Invoice invoice = Invoice.of(Order.parse(record.valueText()));
        return List.of(ProducerRecord.of(Shop.INVOICES, invoice.customer(), invoice.text()));
    }
}
