package io.lograft.it.shipped;

import static io.lograft.it.shipped.ShopProject.README;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.it.fixtures.PrintedBlock;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;

/** Runs {@code examples/shop} as its README does, and then stops and kills its parts while orders come in. */
final class ShopScenario {
    private static final List<String> PARTS = List.of("relay", "invoicer", "bookkeeper", "mailer");
    /** The last comes first, so that each still gets records when it is stopped. */
    private static final List<String> READERS = List.of("mailer", "bookkeeper", "invoicer");

    private final ShopProcesses shop;
    private final ShopLedger ledger;

    /** What a test does to the running shop. It begins and ends with all parts running, and no orders coming in. */
    interface Steps {
        void run(ShopScenario scenario) throws Exception;
    }

    private ShopScenario(ShopProcesses shop, ShopLedger ledger) {
        this.shop = shop;
        this.ledger = ledger;
    }

    /** Builds and starts the shop by its README, runs the steps, and stops it. */
    static void run(Path emptyDirectory, String bootstrap, Steps steps) throws Exception {
        try (ShopProcesses shop = new ShopProcesses(ShopProject.build(emptyDirectory), bootstrap);
                Lograft cluster = Lograft.connect(bootstrap)) {
            try {
                shop.type(PrintedBlock.containing("shop.jar database", README));
                try (Connection db = shop.connectToTheDatabase();
                        Statement sql = db.createStatement()) {
                    // The relay has to wait for a locked row for as long as a test holds it.
                    sql.execute("SET DEFAULT_LOCK_TIMEOUT 600000");
                    ShopLedger ledger = new ShopLedger(shop, cluster, db);
                    shop.type(PrintedBlock.containing("shop.jar relay", README));
                    ledger.assertNothingIsLostOrBilledTwice();
                    shop.type(PrintedBlock.containing("dlq.shop-mailer", README));
                    steps.run(new ShopScenario(shop, ledger));
                }
                for (String part : PARTS) {
                    shop.stop(part);
                }
                shop.stop("database");
                assertThat(shop.output()).doesNotContain("Exception in thread");
            } finally {
                shop.output()
                        .lines()
                        .filter(line -> !line.matches("INFO \\w+ - \\w+ (order|invoice) .*|NOTE: Picked up .*"))
                        .forEach(System.out::println);
            }
        }
    }

    /** Stops each part with SIGTERM while it has work, and starts it again. No earlier step may have killed anything. */
    void stopEachPart() throws Exception {
        whileOrdersComeIn(() -> {
            for (String part : READERS) {
                shop.stop(part);
            }
            whileTheRelayWaitsToDelete(() -> shop.beginToStop("relay"));
            shop.awaitStop("relay");
            assertThat(numberedRows()).as("the rows of the relay's last round").isEmpty();
            for (String part : PARTS) {
                shop.start(part);
            }
        });
        ledger.assertNothingIsRepeated();
    }

    /** Commits an order after many with higher ids were relayed. */
    void commitAnOrderLate() throws Exception {
        try (Connection late = shop.connectToTheDatabase();
                Statement sql = late.createStatement()) {
            late.setAutoCommit(false);
            sql.execute("INSERT INTO orders (customer, cents) VALUES ('late@example.com', 500)");
            sql.execute("""
                    INSERT INTO outbox (record_key, record_value)
                    SELECT 'ann@example.com', CONCAT_WS(',', id, customer, cents) FROM orders WHERE cents = 500
                    """);
            // The row has the key of other orders, so their sequences are in its partition.
            whileOrdersComeIn(late::commit);
        }
        assertThat(shop.output()).contains("to late@example.com");
    }

    /** Kills the relay after the brokers have acknowledged its rows, and before it has deleted them. */
    void killTheRelayBeforeItDeletes() throws Exception {
        whileOrdersComeIn(() -> {
            whileTheRelayWaitsToDelete(() -> shop.kill("relay"));
            assertThat(numberedRows())
                    .as("the rows that the next relay sends again")
                    .isNotEmpty();
            shop.start("relay");
        });
    }

    /** Locks a numbered row, so that the event finds the relay between its sends and its delete. */
    private void whileTheRelayWaitsToDelete(Event event) throws Exception {
        try (Connection holder = shop.connectToTheDatabase();
                Statement sql = holder.createStatement()) {
            holder.setAutoCommit(false);
            String lock = "SELECT id FROM outbox WHERE seq IS NOT NULL LIMIT 1 FOR UPDATE SKIP LOCKED";
            shop.await("a numbered row is locked", () -> sql.executeQuery(lock).next());
            String waiting = """
                        SELECT session_id FROM information_schema.sessions
                        WHERE blocker_id IS NOT NULL AND executing_statement LIKE 'DELETE%'
                        """;
            shop.await(
                    "the relay waits to delete it",
                    () -> !ledger.column(waiting).isEmpty());
            event.happen();
            holder.rollback();
        }
    }

    private List<String> numberedRows() throws Exception {
        return ledger.column("SELECT id FROM outbox WHERE seq IS NOT NULL");
    }

    /** Kills the stage, the group's consumer and the queue's worker, and starts them again. */
    void killTheReaders() throws Exception {
        whileOrdersComeIn(() -> {
            for (String part : READERS) {
                shop.kill(part);
                shop.start(part);
            }
        });
    }

    /** A fault, or another event in the middle of the work. */
    interface Event {
        void happen() throws Exception;
    }

    /** Lets an event happen while orders come in, requires that the work goes on, and checks the ledger. */
    void whileOrdersComeIn(Event event) throws Exception {
        shop.start("orders");
        awaitNewOrdersFinished();
        event.happen();
        awaitNewOrdersFinished();
        shop.stop("orders");
        ledger.assertNothingIsLostOrBilledTwice();
    }

    /** Waits until invoices of orders that are placed from now on are booked and mailed. */
    private void awaitNewOrdersFinished() throws Exception {
        long last = Long.parseLong(ledger.column("SELECT MAX(id) FROM orders").getFirst());
        for (String action : List.of(ShopLedger.BOOKED, ShopLedger.MAILED)) {
            shop.await(
                    "the shop has " + action + "s after " + last,
                    () -> ledger.printed(action).stream()
                                    .filter(id -> Long.parseLong(id) > last)
                                    .count()
                            >= 20);
        }
    }
}
