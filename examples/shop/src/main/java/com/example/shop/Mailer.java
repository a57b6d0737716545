package com.example.shop;

import io.lograft.client.Lograft;
import io.lograft.client.queue.Delivery;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mails each invoice to its customer. It is a worker of a queue, so a mail that fails holds up no other. After a crash,
 * the mails that were in progress can be sent twice.
 */
final class Mailer {
    private static final Logger LOG = LoggerFactory.getLogger(Mailer.class);
    private static final int THREADS = 8;
    private static final long SEND_MS = 100;

    private Mailer() {}

    static void run() {
        try (Lograft cluster = Shop.connect()) {
            // Closing waits for the running handlers, and for their acknowledgements.
            Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
            cluster.queue("shop-mailer").subscribe(Shop.INVOICES).process(THREADS, Mailer::handle);
        }
    }

    /** Handles one attempt. A return acknowledges the invoice, unless the handler has rejected or retried it. */
    private static void handle(Delivery delivery) throws InterruptedException {
        Invoice invoice = Invoice.parse(delivery.record().valueText());
        if (!invoice.customer().contains("@")) {
            // Another attempt cannot help, so the invoice goes to the dead-letter topic at once.
            delivery.reject(invoice.customer() + " is not a mail address");
            LOG.info("rejected invoice {}, because {} is not a mail address", invoice.orderId(), invoice.customer());
            return;
        }
        try {
            send(invoice, delivery.attempt());
        } catch (IOException e) {
            // The queue delivers it again after a pause, and makes it a dead letter after ten attempts.
            delivery.retry(e.getMessage());
            LOG.info("postponed invoice {}, because {}", invoice.orderId(), e.getMessage());
        }
    }

    /** Stands in for a mail client, and only waits and logs. The server of one domain refuses every first attempt. */
    private static void send(Invoice invoice, int attempt) throws IOException, InterruptedException {
        Thread.sleep(SEND_MS);
        if (invoice.customer().endsWith("@busy.example") && attempt == 1) {
            throw new IOException("the mail server is busy");
        }
        LOG.info("mailed invoice {} to {} in attempt {}", invoice.orderId(), invoice.customer(), attempt);
    }
}
