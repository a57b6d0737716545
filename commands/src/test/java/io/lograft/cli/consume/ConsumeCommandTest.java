package io.lograft.cli.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.CoreCommandLine;
import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.fake.FakeCluster;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code consume} while partitions, offsets and the coordinator change. */
@Timeout(60)
@Tag("slow")
class ConsumeCommandTest {
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final TopicPartition SECOND = new TopicPartition("orders", 1);

    private FakeCluster fake;

    @BeforeEach
    void start() {
        fake = new FakeCluster(3);
    }

    @AfterEach
    void stop() {
        fake.close();
    }

    /** A command that runs until it ends by itself, or is interrupted. */
    private final class Running {
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();
        private final ByteArrayOutputStream err = new ByteArrayOutputStream();
        private final Thread thread;
        private volatile int status = -1;

        Running(String... args) {
            thread = new Thread(() -> status = CoreCommandLine.run(
                    args,
                    Map.of("LOGRAFT_BOOTSTRAP", fake.bootstrap()),
                    new PrintStream(out, false, StandardCharsets.UTF_8),
                    new PrintStream(err, true, StandardCharsets.UTF_8)));
            thread.start();
        }

        List<String> lines() {
            return out.toString(StandardCharsets.UTF_8).lines().sorted().toList();
        }

        String err() {
            return err.toString(StandardCharsets.UTF_8);
        }

        int end() throws InterruptedException {
            thread.interrupt();
            return await();
        }

        int await() throws InterruptedException {
            thread.join(30_000);
            assertThat(thread.isAlive()).isFalse();
            return status;
        }
    }

    @Test
    void recordsWrittenBetweenTwoRunsAreReadEvenIfTheFirstPrintedNothing() throws InterruptedException {
        fake.createTopic("orders", 1);
        write(0, "a", "b");
        Running first = new Running("consume", "orders", "--group", "g");
        until(() -> fake.groups.committed(FIRST) == 2);
        assertThat(first.end()).isZero();
        write(0, "c", "d");

        Running second = new Running("consume", "orders", "--group", "g", "--max-messages", "2");

        assertThat(second.await()).isZero();
        assertThat(second.lines()).containsExactly("c", "d");
    }

    @Test
    void aGroupWhosePositionWasDeletedResumesAtTheOldestRecord() throws InterruptedException {
        fake.createTopic("orders", 1);
        for (String value : List.of("a", "b", "c", "d", "e")) {
            write(0, value);
        }
        assertThat(new Running("consume", "orders", "--group", "g", "--from-beginning", "--max-messages", "1").await())
                .isZero();
        fake.deleteRecordsBelow(FIRST, 3);

        Running next = new Running("consume", "orders", "--group", "g", "--max-messages", "2");

        assertThat(next.await()).isZero();
        assertThat(next.lines()).containsExactly("d", "e");
    }

    @Test
    void aTimeoutNamesThePartitionsThatWereNotRead() throws InterruptedException {
        fake.createTopic("orders", 1);
        write(0, "a");
        fake.moveLeader(FIRST, -1);

        Running reader = new Running("consume", "orders", "--from-beginning", "--timeout-ms", "300");

        assertThat(reader.await()).isZero();
        assertThat(reader.err()).contains("records may be missing", "partition orders-0 has no leader");
    }

    @Test
    void withoutCommitsAGroupStaysWhereItIs() throws InterruptedException {
        fake.createTopic("orders", 1);
        write(0, "a", "b", "c");
        assertThat(new Running("consume", "orders", "--group", "g", "--no-commit", "--timeout-ms", "500").await())
                .isZero();
        Running first = new Running("consume", "orders", "--group", "g", "--from-beginning", "--max-messages", "1");
        assertThat(first.await()).isZero();
        assertThat(first.lines()).containsExactly("a");

        Running look = new Running("consume", "orders", "--group", "g", "--no-commit", "--until-end");

        assertThat(look.await()).isZero();
        assertThat(look.lines()).containsExactly("b", "c");
        assertThat(fake.groups.committed(FIRST)).isEqualTo(1);
    }

    @Test
    void onlyWhatIsPrintedIsCommitted() throws InterruptedException {
        fake.createTopic("orders", 1);
        write(0, "a", "b", "c", "d");

        assertThat(new Running("consume", "orders", "--group", "g", "--from-beginning", "--max-messages", "3").await())
                .isZero();

        assertThat(fake.groups.committed(FIRST)).isEqualTo(3);
    }

    @Test
    void recordsThatCannotBePrintedAreNotCommitted() {
        fake.createTopic("orders", 1);
        write(0, "a", "b", "c");
        OutputStream full = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("No space left on device");
            }
        };
        ByteArrayOutputStream err = new ByteArrayOutputStream();

        int status = CoreCommandLine.run(
                new String[] {"consume", "orders", "--group", "g", "--from-beginning", "--until-end"},
                Map.of("LOGRAFT_BOOTSTRAP", fake.bootstrap()),
                full,
                new PrintStream(err, true, StandardCharsets.UTF_8));

        assertThat(status).isEqualTo(1);
        assertThat(err.toString(StandardCharsets.UTF_8))
                .isEqualTo("error: OUTPUT: cannot write the output: No space left on device\n");
        assertThat(fake.groups.committed(FIRST)).as("nothing").isEqualTo(-1);
    }

    @Test
    void theEndIsReachedBesideAMemberThatHasNothingToReadInItsPartition() throws InterruptedException {
        fake.createTopic("orders", 2);
        write(0, "a", "b");
        write(1, "c", "d");
        fake.deleteRecordsBelow(FIRST, 2);
        fake.deleteRecordsBelow(SECOND, 2);
        Running stays = new Running("consume", "orders", "--group", "g", "--from-beginning");
        until(() -> fake.groups.memberCount() == 1);

        assertThat(new Running("consume", "orders", "--group", "g", "--from-beginning", "--until-end").await())
                .isZero();
        assertThat(stays.end()).isZero();
    }

    @Test
    void readingContinuesWhileTheCoordinatorRefusesCommits() throws InterruptedException {
        fake.createTopic("orders", 1);
        Running reader = new Running("consume", "orders", "--group", "g", "--from-beginning");
        until(() -> fake.groups.memberCount() == 1);
        fake.groups.refuseCommits(ErrorCode.REQUEST_TIMED_OUT);
        write(0, "a");
        until(() -> reader.lines().size() == 1);
        until(() -> fake.groups.commits().size() > 3);
        write(0, "b");
        until(() -> reader.lines().size() == 2);

        fake.groups.refuseCommits(ErrorCode.NONE);

        until(() -> fake.groups.committed(FIRST) == 2);
        assertThat(reader.end()).isZero();
        assertThat(reader.err()).isEmpty();
    }

    @Test
    void aFailureToCommitPrintedRecordsIsAnError() throws InterruptedException {
        fake.createTopic("orders", 1);
        write(0, "a");
        fake.groups.refuseCommits(ErrorCode.UNKNOWN_GROUP);

        Running reader = new Running("consume", "orders", "--group", "g", "--from-beginning", "--max-messages", "1");

        assertThat(reader.await()).isEqualTo(1);
        assertThat(reader.lines()).containsExactly("a");
        assertThat(reader.err())
                .startsWith("error: UNKNOWN_GROUP: what was printed last is not committed, so group 'g' will print it"
                        + " again: ");
    }

    @Test
    void severalTopicsAreReadToTheirEnds() throws InterruptedException {
        fake.createTopic("orders", 1);
        fake.createTopic("bills", 1);
        write(0, "a", "b");

        Running last = new Running("consume", "orders", "bills", "--last", "1", "--until-end", "--format", "%t %v %d");
        Running all = new Running("consume", "bills", "--topic", "orders", "--group", "g", "--until-end");

        assertThat(last.await()).isZero();
        assertThat(last.lines()).singleElement().asString().matches("orders b [0-9-]{10}T[0-9:]{8}\\.[0-9]{3}Z");
        assertThat(all.await()).isZero();
        assertThat(all.lines()).containsExactly("a", "b");
    }

    @Test
    void anEndBehindAbortedRecordsAndAMarkerIsReachedAndCommitted() throws InterruptedException {
        fake.createTopic("orders", 1);
        write(0, "a");
        fake.appendAbortedTransaction(FIRST);

        Running alone = new Running("consume", "orders", "--until-end");
        Running member = new Running("consume", "orders", "--group", "g", "--until-end");

        assertThat(List.of(alone.await(), member.await())).containsOnly(0);
        assertThat(List.of(alone.lines(), member.lines())).containsOnly(List.of("a"));
        assertThat(fake.groups.committed(FIRST)).as("no lag").isEqualTo(4);
    }

    @Test
    void theLastRecordsAreCountedWithoutMarkersAndAbortedRecords() throws InterruptedException {
        fake.createTopic("orders", 2);
        write(0, "a", "b", "c");
        fake.appendAbortedTransaction(FIRST);
        write(0, "d");
        fake.appendAbortedTransaction(FIRST);
        write(1, "x");
        fake.appendAbortedTransaction(SECOND);

        Running one = new Running("consume", "orders", "--last", "1", "--until-end");
        Running three = new Running("consume", "orders", "--last", "3", "--max-messages", "4");

        assertThat(List.of(one.await(), three.await())).containsOnly(0);
        assertThat(one.lines()).containsExactly("d", "x");
        assertThat(three.lines()).containsExactly("b", "c", "d", "x");
    }

    @Test
    void anOffsetBehindAnOpenTransactionIsInTheLog() throws InterruptedException {
        fake.createTopic("orders", 1);
        write(0, "a", "b", "c");
        fake.openTransactionAt(FIRST, 1);

        assertThat(new Running("consume", "orders", "--offset", "3", "--until-end").await())
                .isZero();
        Running beyond = new Running("consume", "orders", "--offset", "4", "--until-end");
        assertThat(beyond.await()).isEqualTo(1);
        assertThat(beyond.err()).contains("its high watermark is 3");
    }

    @Test
    void topicsAreFoundByTheirNames() throws InterruptedException {
        fake.createTopic("orders", 1);
        fake.createTopic("orders-old", 1);
        write(0, "a");

        Running found = new Running("consume", "--include", "ord.*", "--until-end", "--format", "%t %v");
        Running none = new Running("consume", "--include", "order", "--until-end");
        Running broken = new Running("consume", "--include", "(", "--until-end");

        assertThat(found.await()).isZero();
        assertThat(found.lines()).containsExactly("orders a");
        assertThat(none.await()).isEqualTo(1);
        assertThat(none.err()).isEqualTo("error: UNKNOWN_TOPIC: no topic matches 'order'\n");
        assertThat(broken.await()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"logs.*", "logs.* --group g", "logs.* --group g --no-commit"})
    void aTopicThatMatchesLaterIsPrintedFromItsStart(String options) throws InterruptedException {
        fake.createTopic("logs.web", 1);
        writeTo("logs.web", "old");
        Running reader = new Running(("consume --include " + options).split(" "));
        until(() -> {
            writeTo("logs.web", "now");
            return !reader.lines().isEmpty();
        });

        fake.createTopic("other", 1);
        writeTo("other", "unwanted");
        fake.createTopic("logs.mail", 1);
        writeTo("logs.mail", "mail");

        until(() -> reader.lines().contains("mail"));
        assertThat(reader.end()).as(reader.err()).isZero();
        assertThat(reader.lines()).containsOnly("now", "mail").containsOnlyOnce("mail");
    }

    @Test
    void aTopicThatIsCreatedAgainIsPrintedFromItsStartAlsoWithoutCommits() throws InterruptedException {
        fake.createTopic("logs.web", 1);
        Running reader = new Running("consume", "--include", "logs.*", "--group", "g", "--no-commit");
        until(() -> {
            writeTo("logs.web", "now");
            return !reader.lines().isEmpty();
        });

        fake.deleteTopic("logs.web");
        fake.createTopic("logs.web", 1);
        writeTo("logs.web", "first");

        until(() -> {
            writeTo("logs.web", "later");
            return reader.lines().contains("later");
        });
        assertThat(reader.end()).as(reader.err()).isZero();
        assertThat(reader.lines()).containsOnlyOnce("first");
    }

    @Test
    void aPatternWaitsForItsFirstTopicAndOutlivesADeletedOne() throws InterruptedException {
        Running reader = new Running("consume", "--include", "logs.*", "--max-messages", "2");
        until(() -> !reader.err().isEmpty());
        assertThat(reader.err()).isEqualTo("note: no topic matches 'logs.*' yet\n");

        fake.createTopic("logs.web", 1);
        writeTo("logs.web", "web");
        until(() -> reader.lines().contains("web"));
        fake.deleteTopic("logs.web");
        fake.createTopic("logs.mail", 1);
        writeTo("logs.mail", "mail");

        assertThat(reader.await()).as(reader.err()).isZero();
        assertThat(reader.lines()).containsExactly("mail", "web");
    }

    private void writeTo(String topic, String value) {
        try (Lograft cluster = Lograft.connect(fake.bootstrap());
                Producer producer = cluster.producer()) {
            producer.send(ProducerRecord.of(topic, value)).join();
        }
    }

    @Test
    void partitionsThatAreAddedArePrintedFromTheirStart() throws InterruptedException {
        fake.createTopic("orders", 1);
        write(0, "old");
        for (String[] options : new String[][] {{}, {"--group", "g"}}) {
            Running reader = options.length == 0
                    ? new Running("consume", "orders", "--max-messages", "2")
                    : new Running("consume", "orders", "--max-messages", "2", options[0], options[1]);
            // It reads once it prints; nobody knows before.
            while (reader.lines().isEmpty()) {
                write(0, "now");
            }
            int partition = fake.partitionCount("orders");

            fake.addPartitions("orders", partition + 1);
            write(partition, "new");

            assertThat(reader.await()).isZero();
            assertThat(reader.lines()).hasSize(2);
        }
    }

    @Test
    void readableRecordsArePrintedBeforeWaitingForALeaderlessPartition() throws InterruptedException {
        fake.createTopic("orders", 2);
        write(0, "a", "b");
        write(1, "c");
        fake.moveLeader(SECOND, -1);

        Running reader = new Running("consume", "orders", "--until-end");

        until(() -> reader.lines().equals(List.of("a", "b")));
        fake.moveLeader(SECOND, 1);
        assertThat(reader.await()).isZero();
        assertThat(reader.lines()).containsExactly("a", "b", "c");
    }

    private void write(int partition, String... values) {
        try (Lograft cluster = Lograft.connect(fake.bootstrap());
                Producer producer = cluster.producer()) {
            for (String value : values) {
                producer.send(ProducerRecord.of("orders", value).withPartition(partition))
                        .join();
            }
        }
    }

    private static void until(BooleanSupplier isDone) {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!isDone.getAsBoolean()) {
            assertThat(System.nanoTime()).isLessThan(deadlineNs);
            Thread.onSpinWait();
        }
    }
}
