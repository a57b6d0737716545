package io.lograft.it.shipped;

import static io.lograft.it.shipped.ShopProject.README;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.it.fixtures.PrintedBlock;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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

    /** Lets a second relay run beside the first one, as in a rolling deployment. */
    void runTwoRelays() throws Exception {
        whileOrdersComeIn(() -> {
            shop.start("relay second");
            for (int i = 0; i < 10; i++) {
                awaitNewOrdersFinished();
            }
            shop.stop("relay second");
        });
    }

    /** Sets the outbox's counter back, as a restore does. The relay must refuse until the README's statements have run. */
    void setTheDatabaseBack() throws Exception {
        shop.stop("relay");
        execute("UPDATE outbox_counter SET last_seq = last_seq - 1");
        placeAnOrder(600);

        Matcher refusal = Pattern.compile("the database has gone back: the topic has sequence (\\d+)")
                .matcher(shop.failureOf("relay"));

        assertThat(refusal.find()).isTrue();
        execute(remedy("UPDATE outbox_counter").replace("SEQUENCE", refusal.group(1)));
        shop.start("relay");
        ledger.assertNothingIsLostOrBilledTwice();
    }

    /** Lets a row wait for a day, for a partition that does not know the relay. No customer has the partition of "c". */
    void leaveARowForADay() throws Exception {
        shop.stop("relay");
        placeAnOrder(700);
        execute("UPDATE outbox SET record_key = 'c', added = CURRENT_TIMESTAMP - INTERVAL '1' DAY");

        assertThat(shop.failureOf("relay")).contains("the brokers may have forgotten");

        execute(remedy("UPDATE outbox SET added"));
        shop.start("relay");
        ledger.assertNothingIsLostOrBilledTwice();
    }

    private void placeAnOrder(int cents) throws Exception {
        execute("INSERT INTO orders (customer, cents) VALUES ('ann@example.com', " + cents + ")");
        execute("INSERT INTO outbox (record_key, record_value)"
                + " SELECT customer, CONCAT_WS(',', id, customer, cents) FROM orders WHERE cents = " + cents);
    }

    private void execute(String statements) throws Exception {
        try (Connection db = shop.connectToTheDatabase();
                Statement sql = db.createStatement()) {
            sql.execute(statements);
        }
    }

    /** Returns the statements with these words that the README's table of errors prints. */
    private static String remedy(String words) throws IOException {
        Matcher found = Pattern.compile("\\| `([^`]*" + words + "[^`]*)`")
                .matcher(Files.readString(Shell.ROOT.resolve(README)));
        assertThat(found.find()).as("the README prints %s", words).isTrue();
        return found.group(1);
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
