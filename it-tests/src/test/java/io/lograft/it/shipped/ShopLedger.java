package io.lograft.it.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Consumer;
import io.lograft.client.Lograft;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Compares the orders in the shop's database with its topics, its bookings and what its parts have printed. */
final class ShopLedger {
    static final String BOOKED = "booked invoice";
    static final String MAILED = "mailed invoice";

    private static final String REJECTED = "rejected invoice";

    private final ShopProcesses shop;
    private final Lograft cluster;
    private final Connection db;

    ShopLedger(ShopProcesses shop, Lograft cluster, Connection db) {
        this.shop = shop;
        this.cluster = cluster;
        this.db = db;
    }

    /** Waits until the shop has finished all orders, and checks what must hold even after crashes. */
    void assertNothingIsLostOrBilledTwice() throws SQLException, IOException {
        shop.await("the outbox is empty", () -> column("SELECT id FROM outbox").isEmpty());
        assertSame(
                "shop-orders", read("shop-orders"), column("SELECT CONCAT_WS(',', id, customer, cents) FROM orders"));

        awaitGroup("shop-invoicer", "shop-orders");
        String invoices = "SELECT CONCAT_WS(',', id, customer, cents * 6 / 5) FROM orders";
        assertSame("shop-invoices", read("shop-invoices"), column(invoices));

        List<String> orders = column("SELECT id FROM orders");
        shop.await("all invoices are booked", () -> printed(BOOKED).containsAll(orders));
        assertSame(
                "the bookings",
                column("SELECT CONCAT_WS(',', order_id, cents) FROM bookings"),
                column("SELECT CONCAT_WS(',', id, cents * 6 / 5) FROM orders"));

        shop.await(
                "the queue is empty",
                () -> cluster.queues().describe("shop-mailer").lag() == 0);
        assertSame("the dead letters", read("dlq.shop-mailer"), column(invoices + " WHERE customer = 'dave'"));
        assertSame(
                "the mails",
                printed(MAILED).stream().distinct().toList(),
                column("SELECT id FROM orders WHERE customer <> 'dave'"));
    }

    /** Checks that no handler has run twice for an invoice without a retry, which only a crash may cause. */
    void assertNothingIsRepeated() throws IOException {
        for (String action : List.of(BOOKED, MAILED, REJECTED)) {
            assertThat(printed(action)).as(action).isNotEmpty().doesNotHaveDuplicates();
        }
        assertThat(shop.output().lines())
                .as("the mails whose first attempt was cut off")
                .filteredOn(line -> line.contains("@example.com in attempt") && !line.endsWith(" attempt 1"))
                .isEmpty();
    }

    private static void assertSame(String what, List<String> actual, List<String> expected) {
        assertThat(actual).as(what).containsExactlyInAnyOrderElementsOf(expected);
    }

    private void awaitGroup(String group, String topic) {
        Set<TopicPartition> partitions;
        try (Consumer reader = cluster.consumer()) {
            partitions = Set.copyOf(reader.partitionsOf(topic));
        }
        shop.await(group + " has committed all of " + topic, () -> {
            Map<TopicPartition, Long> committed = cluster.admin().groups().committed(group);
            return cluster.admin().endOffsets(partitions).entrySet().stream()
                    .allMatch(end -> committed.getOrDefault(end.getKey(), 0L) >= end.getValue());
        });
    }

    /** Returns the values of a topic's committed records, up to the end of its log. */
    private List<String> read(String topic) {
        List<String> values = new ArrayList<>();
        try (Consumer reader = cluster.consumer()) {
            reader.assignTopics(List.of(topic));
            Map<TopicPartition, Long> ends = cluster.admin().endOffsets(reader.assignment(), Isolation.UNCOMMITTED);
            shop.await("all of " + topic + " is read", () -> {
                reader.poll(Duration.ofMillis(50)).forEach(record -> values.add(record.valueText()));
                return ends.entrySet().stream().allMatch(end -> reader.position(end.getKey()) >= end.getValue());
            });
        }
        return values;
    }

    /** Returns the ids that follow these words in the shop's output. */
    List<String> printed(String words) throws IOException {
        return Pattern.compile(words + " (\\d+)")
                .matcher(shop.output())
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    /** Returns the first column of a query's rows. */
    List<String> column(String query) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Statement select = db.createStatement();
                ResultSet rows = select.executeQuery(query)) {
            while (rows.next()) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }
}
