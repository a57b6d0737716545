package io.lograft.it.storage;

import static io.lograft.it.storage.ShopApplications.INVOICES;
import static io.lograft.it.storage.ShopApplications.MAILS;
import static io.lograft.it.storage.ShopApplications.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Writes the orders of {@link ShopApplications}, and checks that each acknowledged one has its results. A recovery may
 * repeat work, so an order may have several. For one thread.
 */
final class OrderLedger {
    private static final int CUSTOMER_COUNT = 3;

    private final List<String> orders = new ArrayList<>();

    /** Returns the new orders once they are acknowledged. */
    List<String> write(ClusterProcesses brokers, int count) {
        List<String> written = IntStream.range(orders.size(), orders.size() + count)
                .mapToObj(number -> "customer" + number % CUSTOMER_COUNT + "/" + number)
                .toList();
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                Producer producer = cluster.producer()) {
            written.stream()
                    .map(order -> producer.send(ProducerRecord.of(ORDERS.topic(), order)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        orders.addAll(written);
        return written;
    }

    /** Writes one more order. Streams keeps the order of records, so an invoice that is missing after that one's is lost. */
    void assertEachOrderHasItsResults(ClusterProcesses brokers, ShopApplications applications) {
        String last = write(brokers, 1).getFirst();
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                Consumer consumer = cluster.consumer()) {
            Results results = new Results(consumer);
            Eventually.holds(
                    Operator.WAIT,
                    () -> "the last order has its invoice; " + applications,
                    () -> results.poll().invoiced.contains(last));
            List<String> lost = without(results.invoiced);
            assertThat(lost)
                    .withFailMessage(
                            "%d of the ledger's %d orders have no invoice: %s", lost.size(), orders.size(), lost)
                    .isEmpty();
            orders.stream()
                    .collect(Collectors.groupingBy(OrderLedger::customerOf, Collectors.counting()))
                    .forEach((customer, count) -> assertThat(results.counts.get(customer))
                            .as("the ledger's orders of %s in the state store", customer)
                            .isGreaterThanOrEqualTo(count));
            Eventually.holds(
                    Operator.WAIT,
                    () -> "the ledger's orders have a mail, but not " + without(results.mailed) + "; " + applications,
                    () -> results.poll().mailed.containsAll(orders));
        }
    }

    private List<String> without(Set<String> results) {
        return orders.stream().filter(order -> !results.contains(order)).toList();
    }

    private static String customerOf(String order) {
        return order.substring(0, order.indexOf('/'));
    }

    /** The committed results that are read so far. */
    private static final class Results {
        private final Consumer consumer;
        private final Set<String> invoiced = new HashSet<>();
        private final Set<String> mailed = new HashSet<>();

        /** The count of each customer's newest invoice. */
        private final Map<String, Long> counts = new HashMap<>();

        Results(Consumer consumer) {
            this.consumer = consumer;
            consumer.assign(List.of(INVOICES, MAILS));
        }

        Results poll() {
            for (ConsumerRecord record : consumer.poll(Duration.ofMillis(200))) {
                if (record.topicPartition().equals(MAILS)) {
                    mailed.add(record.valueText());
                } else {
                    String[] invoice = record.valueText().split(" ", -1);
                    invoiced.add(invoice[0]);
                    counts.put(customerOf(invoice[0]), Long.parseLong(invoice[1]));
                }
            }
            return this;
        }
    }
}
