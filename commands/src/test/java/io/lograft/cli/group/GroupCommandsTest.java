package io.lograft.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.CoreCommandLine;
import io.lograft.cli.PastedCommand;
import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.fake.FakeCluster;
import io.lograft.client.fake.FakeGroupAdmin;
import io.lograft.model.TopicPartition;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
@Tag("slow")
class GroupCommandsTest {
    private static final TopicPartition ORDERS_0 = new TopicPartition("orders", 0);
    private static final TopicPartition ORDERS_1 = new TopicPartition("orders", 1);

    private final FakeGroupAdmin fake = new FakeGroupAdmin();
    private FakeCluster brokers;
    private String out;
    private String err;

    @BeforeEach
    void start() {
        brokers = fake.cluster(2);
        brokers.createTopic("orders", 2);
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                Producer producer = cluster.producer()) {
            for (int i = 0; i < 20; i++) {
                producer.send(ProducerRecord.of("orders", "v").withPartition(i % 2));
            }
        }
        fake.group("billing", "consumer", 2);
        fake.committed("billing", ORDERS_0, 4);
        fake.committed("billing", ORDERS_1, 10);
    }

    @AfterEach
    void stop() {
        brokers.close();
    }

    @Test
    void groupsAreListed() {
        fake.group("audit", "classic", 1);
        fake.member("audit", "m", ORDERS_0);

        assertThat(run("group", "list")).isZero();
        assertThat(out.lines())
                .containsExactly(
                        "GROUP    STATE   KIND      MEMBERS  COORDINATOR  LAG",
                        "audit    Stable  classic         1            1    0",
                        "billing  Empty   consumer        0            2    6");
        assertThat(run("group", "list", "--output", "json")).isZero();
        assertThat(out)
                .startsWith("[{\"group\":\"audit\",\"state\":\"Stable\",\"kind\":\"classic\",\"memberCount\":1,"
                        + "\"coordinator\":1,\"lag\":0}");
    }

    @Test
    void aGroupIsDescribed() {
        fake.member("billing", "m1", ORDERS_0, ORDERS_1);

        assertThat(run("group", "describe", "billing")).isZero();
        assertThat(out.lines())
                .containsExactly(
                        "group billing: Stable, consumer, uniform, epoch 5, coordinator 2 (" + brokers.bootstrap(2)
                                + ")",
                        "MEMBER  CLIENT     INSTANCE      HOST  EPOCH  JOINED                PARTITIONS",
                        "m1      client-m1         -  10.0.0.7      4  1970-01-01T00:01:00Z  orders:0,1",
                        "TOPIC   PARTITION  COMMITTED  LOG-END  LAG  LAG-SECONDS  MEMBER     OWNED-SINCE",
                        "orders          0          4       10    6          5.0  client-m1  1970-01-01T00:02:00Z",
                        "orders          1         10       10    0          0.0  client-m1  1970-01-01T00:02:00Z",
                        "lag of all: 6");
        assertThat(run("group", "describe", "--group", "billing", "--output", "json"))
                .isZero();
        assertThat(out)
                .contains("\"members\":[{\"memberId\":\"m1\",\"instanceId\":null,\"clientId\":\"client-m1\"")
                .contains(
                        "{\"topic\":\"orders\",\"partition\":0,\"committed\":4,\"logEnd\":10,\"lag\":6,"
                                + "\"lagSeconds\":5.0,\"memberId\":\"m1\",\"ownedSinceMs\":120000,\"highWatermark\":10,\"totalLag\":6}")
                .endsWith("],\"lag\":6}\n");
        assertThat(run("group", "describe", "nope")).isEqualTo(1);
        assertThat(err).isEqualTo("error: UNKNOWN_GROUP: no group 'nope'\n");
    }

    @Test
    void aChangelogThatMayBeAnotherApplicationsIsReleasedOnlyByName() {
        String generated = "billing-KSTREAM-AGGREGATE-STATE-STORE-0000000003-changelog";
        markChangelogs(generated, "billing-v2-totals-changelog");

        assertThat(run("group", "release", "billing")).isEqualTo(1);
        assertThat(err).contains("UNSAFE_CHANGE", "--topic billing-v2-totals-changelog");
        assertThat(run("group", "release", "billing", "--topic", "orders")).isEqualTo(2);

        assertThat(run("group", "release", "billing", "--topic", generated)).isZero();
        assertThat(out).contains("still waits for billing-v2-totals-changelog");

        assertThat(run("group", "release", "billing-v2"))
                .as("billing may have the store v2-totals")
                .isEqualTo(1);
        assertThat(run("group", "release", "billing-v2", "--topic", "billing-v2-totals-changelog"))
                .isZero();
        assertThat(out).startsWith("released group billing-v2");
    }

    @Test
    void changelogsWhoseNamesFitOneApplicationAreReleasedTogether() {
        markChangelogs("billing-totals-changelog", "billing-KTABLE-SUPPRESS-STATE-STORE-0000000007-changelog");

        assertThat(run("group", "release", "billing")).isZero();
        assertThat(out).startsWith("released group billing").contains("totals", "SUPPRESS");
    }

    @Test
    void aWaitIsExplainedAlthoughTheGroupHasMembersAndItsChangelogsAreHidden() {
        fake.member("billing", "m1", ORDERS_0, ORDERS_1);
        fake.waitsForRelease("billing");
        assertThat(run("group", "explain", "billing", "--seconds", "0")).isZero();
        assertThat(out).contains("waits for you", "you may not see", "group release billing");

        markChangelogs("billing-totals-changelog");
        assertThat(run("group", "explain", "billing", "--seconds", "0")).isZero();
        assertThat(out).contains("(billing-totals-changelog)").doesNotContain("you may not see");
    }

    /** The topics keep another setting, because a description without any means that they are hidden. */
    private void markChangelogs(String... topics) {
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            for (String topic : topics) {
                brokers.createTopic(topic, 1);
                cluster.admin()
                        .alterTopic(
                                topic, Map.of("changelog.unconfirmed", "true", "cleanup.policy", "compact"), List.of());
            }
        }
    }

    @Test
    void offsetsAreReset() {
        assertThat(run("group", "reset-offsets", "billing", "--shift-by", "-5", "--dry-run"))
                .isZero();
        assertThat(out.lines())
                .containsExactly(
                        "TOPIC   PARTITION  OLD  NEW  NOTE",
                        "orders          0    4    0  raised to the log start",
                        "orders          1   10    5",
                        "nothing was changed");
        assertThat(fake.committed("billing", ORDERS_1)).isEqualTo(10);

        assertThat(run("group", "reset-offsets", "billing", "--to-offset", "12", "--topic", "orders:1"))
                .isZero();
        assertThat(out.lines()).element(1).isEqualTo("orders          1   10   10  lowered to the log end");
        assertThat(run("group", "reset-offsets", "billing", "--to-earliest")).isZero();
        assertThat(fake.committed("billing", ORDERS_0)).isZero();
        assertThat(fake.committed("billing", ORDERS_1)).isZero();
        assertThat(run("group", "reset-offsets", "billing", "--to-latest", "--topic", "orders:0,1"))
                .isZero();
        assertThat(fake.committed("billing", ORDERS_0)).isEqualTo(10);
        assertThat(run("group", "reset-offsets", "billing", "--to-timestamp", "1970-01-01T00:00:00Z", "-o", "json"))
                .isZero();
        assertThat(out)
                .isEqualTo("{\"group\":\"billing\",\"dryRun\":false,\"partitions\":["
                        + "{\"topic\":\"orders\",\"partition\":0,\"before\":10,\"after\":0,\"bound\":null},"
                        + "{\"topic\":\"orders\",\"partition\":1,\"before\":10,\"after\":0,\"bound\":null}],"
                        + "\"changed\":true,\"leftAlone\":[],\"time\":\"1970-01-01T00:00:00Z\",\"undo\":\"lograft"
                        + " group reset-offsets billing --to-offsets orders:0=10,1=10 --execute\"}\n");
    }

    /** Kafka's consumers read uncommitted records by default. */
    @Test
    void anOpenTransactionBoundsOnlyTheLatestOffset() {
        brokers.openTransactionAt(ORDERS_1, 3);

        assertThat(run("group", "reset-offsets", "billing", "--shift-by", "-1", "--topic", "orders:1"))
                .isZero();
        assertThat(fake.committed("billing", ORDERS_1)).isEqualTo(9);
        assertThat(run("group", "reset-offsets", "billing", "--to-latest", "--topic", "orders:1"))
                .isZero();
        assertThat(fake.committed("billing", ORDERS_1)).isEqualTo(3);
        assertThat(run("group", "reset-offsets", "billing", "--to-offsets", "orders:1=9"))
                .isZero();
        assertThat(fake.committed("billing", ORDERS_1)).isEqualTo(9);
    }

    @Test
    void aResetSaysHowToUndoIt() {
        assertThat(run("group", "reset-offsets", "billing", "--to-earliest")).isZero();
        assertThat(err)
                .isEqualTo(
                        "to undo this: lograft group reset-offsets billing --to-offsets orders:0=4,1=10 --execute\n");
        assertThat(run("group", "reset-offsets", "billing", "--to-offsets", "orders:0=4,1=10", "--execute"))
                .isZero();
        assertThat(fake.committed("billing", ORDERS_0)).isEqualTo(4);
        assertThat(fake.committed("billing", ORDERS_1)).isEqualTo(10);
        assertThat(run("group", "reset-offsets", "billing", "--to-offsets", "orders:0=4"))
                .isZero();
        assertThat(err).as("nothing changed").isEmpty();
        assertThat(run("group", "reset-offsets", "new one", "--topic", "orders:0", "--to-latest"))
                .isZero();
        assertThat(err).isEqualTo("to undo this: lograft group delete 'new one'\n");
        assertThat(run("group", "reset-offsets", "billing", "--to-offsets", "orders:0=4", "--topic", "orders"))
                .isEqualTo(2);
        assertThat(run("group", "reset-offsets", "billing", "--to-offsets", "0=4"))
                .isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"billing\r", "a\tb\nc", "-x", "--help", "it's $HOME", "@pom.xml", "\u202egröße\\"})
    void aPastedUndoCommandNamesTheSameGroup(String group, @TempDir Path directory)
            throws IOException, InterruptedException {
        fake.group(group, "consumer", 2);
        fake.committed(group, ORDERS_0, 4);
        assertThat(run("group", "reset-offsets", "--to-latest", "--group=" + group))
                .as(err)
                .isZero();
        assertThat(fake.committed(group, ORDERS_0)).isEqualTo(10);

        String undo = err.strip().substring("to undo this: ".length());
        int status =
                run(PastedCommand.arguments(directory, List.of(undo)).getFirst().toArray(String[]::new));

        assertThat(status).as(err).isZero();
        assertThat(fake.committed(group, ORDERS_0)).isEqualTo(4);
    }

    /** What date +%s prints, and what people paste. */
    @Test
    void timesAreTakenAsTheyAreMeantAndShown() {
        Instant tomorrow = Instant.now().plus(1, ChronoUnit.DAYS).truncatedTo(ChronoUnit.SECONDS);
        assertThat(run(
                        "group",
                        "reset-offsets",
                        "billing",
                        "--to-timestamp",
                        Long.toString(tomorrow.getEpochSecond()),
                        "--dry-run"))
                .isZero();
        assertThat(out.lines()).element(1).isEqualTo("orders          0    4   10");
        assertThat(err).isEqualTo("the time is taken as " + tomorrow + "\n");
        assertThat(run("group", "reset-offsets", "billing", "--by-duration", "1M"))
                .isEqualTo(2);
        assertThat(err).contains("minutes or months");
        assertThat(run("group", "reset-offsets", "billing", "--to-datetime", "2100-01-01T00:00:00.000", "--dry-run"))
                .isZero();
        assertThat(err).isEqualTo("the time is taken as 2100-01-01T00:00:00Z\n");
        assertThat(run("group", "reset-offsets", "billing", "--by-duration", "PT5M", "--dry-run"))
                .isZero();
        assertThat(run("group", "reset-offsets", "billing", "--by-duration", "7d", "--dry-run"))
                .isZero();
        assertThat(run("group", "reset-offsets", "billing", "--by-duration", "a week", "--dry-run"))
                .isEqualTo(2);
        assertThat(err).startsWith("error: USAGE: --by-duration 'a week' is not a duration like");
    }

    @Test
    void aShiftLeavesPartitionsAloneInWhichNothingIsCommitted() {
        fake.group("half", "consumer", 1);
        fake.committed("half", ORDERS_0, 4);
        assertThat(run("group", "reset-offsets", "half", "--topic", "orders", "--shift-by", "-1"))
                .isZero();
        assertThat(out.lines())
                .containsExactly(
                        "TOPIC   PARTITION  OLD  NEW  NOTE",
                        "orders          0    4    3",
                        "orders          1    -    -  nothing is committed: unchanged");
        assertThat(fake.committed("half", ORDERS_0)).isEqualTo(3);
        assertThat(run("group", "reset-offsets", "half", "--topic", "orders:1", "--shift-by", "-1"))
                .isZero();
        assertThat(out).endsWith("nothing was changed\n");
    }

    @Test
    void aGroupIsNamedOnceAndAsKafkaHasIt() {
        assertThat(run("group", "reset-offsets", "--group", "billing", "--all-topics", "--to-latest", "--execute"))
                .isZero();
        assertThat(fake.committed("billing", ORDERS_0)).isEqualTo(10);
        assertThat(run("group", "describe")).isEqualTo(2);
        assertThat(err).startsWith("error: USAGE: missing: 'GROUP'");
        assertThat(run("group", "describe", "billing", "--group", "billing")).isEqualTo(2);
        assertThat(run("group", "delete", "--group", "billing")).isZero();
    }

    @Test
    void aNameWithALineBreakStaysInItsRow() {
        fake.group("two\nlines", "consumer", 1);
        assertThat(run("group", "list")).isZero();
        assertThat(out.lines()).hasSize(3).element(2).asString().startsWith("two\\nlines  Empty");
    }

    @Test
    void deletedRecordsAreNoLag() {
        brokers.deleteRecordsBelow(ORDERS_0, 8);
        assertThat(run("group", "describe", "billing")).isZero();
        assertThat(out).contains("orders          0          4       10    2");
        brokers.deleteRecordsBelow(ORDERS_0, 10);
        assertThat(run("group", "describe", "billing")).isZero();
        assertThat(out).contains("orders          0          4       10    0          0.0");
        assertThat(run("group", "list")).isZero();
        assertThat(out.lines()).element(1).asString().endsWith(" 0");
    }

    /** A group may be set up before it has ever had a member. */
    @Test
    void aNewGroupStartsAtTheGivenPosition() {
        assertThat(run("group", "reset-offsets", "fresh", "--to-latest", "--topic", "orders"))
                .isZero();
        assertThat(fake.committed("fresh", ORDERS_1)).isEqualTo(10);
    }

    @Test
    void wrongOrRefusedResetsSaySo() {
        assertThat(run("group", "reset-offsets", "billing")).isEqualTo(2);
        assertThat(run("group", "reset-offsets", "billing", "--to-latest", "--to-earliest"))
                .isEqualTo(2);
        assertThat(run("group", "reset-offsets", "billing", "--to-offset", "x")).isEqualTo(2);
        assertThat(run("group", "reset-offsets", "billing", "--to-timestamp", "99999999999999999999"))
                .isEqualTo(2);
        assertThat(err).startsWith("error: USAGE: --to-timestamp '99999999999999999999' is neither");
        assertThat(run("group", "reset-offsets", "billing", "--to-latest", "--topic", "orders:x"))
                .isEqualTo(2);
        assertThat(run("group", "reset-offsets", "billing", "--to-latest", "--topic", "orders:7"))
                .isEqualTo(1);
        assertThat(err).isEqualTo("error: UNKNOWN_PARTITION: topic 'orders' has 2 partitions, no 7\n");
        assertThat(run("group", "reset-offsets", "billing", "--to-latest", "--topic", "nope"))
                .isEqualTo(1);
        assertThat(err).startsWith("error: UNKNOWN_TOPIC: ");
        assertThat(run("group", "reset-offsets", "fresh", "--to-latest")).isEqualTo(1);
        assertThat(err)
                .isEqualTo("error: UNKNOWN_GROUP: group fresh has committed nothing; name topics with --topic\n");
        fake.member("billing", "m", ORDERS_0);
        assertThat(run("group", "reset-offsets", "billing", "--to-latest")).isEqualTo(1);
        assertThat(err).startsWith("error: GROUP_NOT_EMPTY: ");
        fake.group("live", "consumer", 1);
        fake.member("live", "m", ORDERS_0);
        assertThat(run("group", "reset-offsets", "live", "--to-latest")).isEqualTo(1);
        assertThat(err).as("it has committed nothing yet").startsWith("error: GROUP_NOT_EMPTY: ");
    }

    @Test
    void groupsAreDeleted() {
        fake.group("audit", "classic", 1);
        fake.member("audit", "m", ORDERS_0);

        assertThat(run("group", "delete", "billing")).isZero();
        assertThat(out).isEqualTo("deleted group billing\n");
        assertThat(run("group", "delete", "billing")).isEqualTo(1);
        assertThat(err).isEqualTo("error: UNKNOWN_GROUP: no group 'billing'\n");
        assertThat(run("group", "delete", "audit")).isEqualTo(1);
        assertThat(err).isEqualTo("error: GROUP_NOT_EMPTY: it has members\n");
        assertThat(run("group")).isEqualTo(2);
    }

    private int run(String... args) {
        ByteArrayOutputStream outBytes = new ByteArrayOutputStream();
        ByteArrayOutputStream errBytes = new ByteArrayOutputStream();
        int status = CoreCommandLine.run(
                args,
                Map.of("LOGRAFT_BOOTSTRAP", brokers.bootstrap()),
                new PrintStream(outBytes, false, StandardCharsets.UTF_8),
                new PrintStream(errBytes, true, StandardCharsets.UTF_8));
        out = outBytes.toString(StandardCharsets.UTF_8);
        err = errBytes.toString(StandardCharsets.UTF_8);
        return status;
    }
}
