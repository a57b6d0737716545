package io.lograft.it.applications;

import static io.lograft.it.applications.Role.BATCH;
import static io.lograft.it.applications.Role.GROUP;
import static io.lograft.it.applications.Role.QUEUE;
import static io.lograft.it.applications.Role.STAGE;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.security.RenewedTokenFiles;
import io.lograft.it.security.SecureCluster;
import io.lograft.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Phaser;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The promises to applications that are slow or fail. Each test tells one story, which runs side by side for every
 * client and role, with their default options and {@link ScaledTime}. The gate runs fewer of them at once.
 *
 * <p>No record is skipped, and the work goes on. A process that joins or stops cleanly repeats no record, and logs
 * nothing. A fault repeats at most the records that were not committed before it, and is logged.
 */
@Tag("clients")
class ApplicationsTest {
    private static final List<Role> ALL_ROLES = List.of(Role.values());
    /** The jobs that are committed before a fault, and those that are not. Only the latter may be repeated. */
    private static final int COMMITTED = 200;

    private static final int AT_RISK = 20;
    /** The records that fit the credit of the manual's loops, with the commits that are on their way. */
    private static final int CREDIT_RECORDS = 80;

    private static final Duration TOKEN_LIFE = Duration.ofSeconds(10);

    @TempDir
    static Path installed;

    private static Programs programs;

    @RegisterExtension
    final ClusterProcesses oneBroker = new ClusterProcesses(1);

    @RegisterExtension
    final ClusterProcesses threeBrokers = new ClusterProcesses(3);

    @TempDir
    Path root;

    private ClusterProcesses brokers = oneBroker;
    private StoryRunner runner;

    @BeforeAll
    static void install() throws Exception {
        programs = new Programs(installed);
    }

    @BeforeEach
    void noteTheStory(TestInfo test) {
        runner = new StoryRunner(test.getDisplayName(), programs, root);
    }

    @Test
    void aSlowApplicationIsJoinedByAnotherAndThenStopped() throws Exception {
        startBroker();
        forEach(ALL_ROLES, application -> {
            int workMs = application.role == QUEUE ? 100 : 12;
            application.write(1_000, workMs, 0);
            Instance first = application.start();
            application.await(
                    "the first one works", () -> !first.printed("done").isEmpty());
            Instance second = application.start();
            application.await("the second one gets work", () -> {
                application.write(1, workMs, 0);
                return !second.printed("done").isEmpty();
            });
            application.write(200, workMs, 0);
            first.stop();

            application.assertLedger(application.client.isWhole() ? 0 : CREDIT_RECORDS);
            assertThat(application.log()).isEmpty();
        });
    }

    @Test
    @Tag("long")
    void runningHandlersWriteTheirResultsWhenTheProcessIsStopped() throws Exception {
        startBroker();
        forEach(ALL_ROLES, application -> {
            application.write(3, 2_000, 1);
            Instance only = application.start();
            application.await("a handler runs", () -> !only.printed("began").isEmpty());
            only.stop();
            if (application.client.isWhole()) {
                assertThat(only.printed("done")).containsExactlyInAnyOrderElementsOf(only.printed("began"));
            }
            only.start();

            application.assertLedger(application.client.isWhole() ? 0 : 3);
            assertThat(application.log()).isEmpty();
        });
    }

    @Test
    void aHandlerThrows() throws Exception {
        startBroker();
        forEach(ALL_ROLES, application -> {
            application.writeAround(Job.Fault.THROW, AT_RISK);
            Instance only = application.start();
            if (application.role != QUEUE) {
                assertThat(only.awaitEnd()).as("the exit status").isNotZero();
                only.start();
            }

            // A stage runs its function again for the records of the aborted transaction, and a poll loop gets its list
            // again.
            boolean isExact = application.client.isWhole()
                    && application.role != STAGE
                    && application.client != Client.SDK_POLL_LOOP;
            application.assertLedger(isExact ? 0 : AT_RISK);
            assertThat(application.log()).contains("the database is down");
        });
    }

    @Test
    void aTopicRefusesWhatAHandlerHasSent() throws Exception {
        startBroker();
        forEach(ALL_ROLES, application -> {
            application.writeAround(Job.Fault.REFUSED, AT_RISK);
            Instance only = application.start();
            if (application.role != QUEUE) {
                assertThat(only.awaitEnd()).as("the exit status").isNotZero();
                only.start();
            }

            application.assertLedger(AT_RISK);
            assertThat(application.log()).contains("more than the limit of 800000");
        });
    }

    @Test
    @Tag("long")
    void aHandlerEndsItsProcess() throws Exception {
        startBroker();
        forEach(ALL_ROLES, application -> {
            Instance only = startAndCommit(application);
            Job exiting = application.writeAround(Job.Fault.EXIT, AT_RISK);
            assertThat(only.awaitEnd()).as("the exit status").isEqualTo(3);
            assertThat(application.timeSinceBegun(exiting))
                    .as("the process has not waited 30 seconds for its own handler")
                    .isLessThan(Duration.ofSeconds(28));
            only.start();

            application.assertLedger(AT_RISK);
        });
    }

    @Test
    @Tag("long")
    void sendsAreInterruptedOrCancelled() throws Exception {
        startBroker();
        forEach(ALL_ROLES, application -> {
            application.writeAround(Job.Fault.INTERRUPT, AT_RISK);
            Instance only = application.start();

            application.assertLedger(0);
            only.stop();
            assertThat(application.log()).isEmpty();
        });
    }

    @Test
    @Tag("long")
    void aHandlerHangs() throws Exception {
        startBroker();
        forEach(ALL_ROLES, application -> {
            Instance first = startAndCommit(application);
            Job hanging = application.writeAround(Job.Fault.HANG, AT_RISK);
            application.awaitBegun(hanging);
            if (application.role == QUEUE) {
                application.awaitDoneExcept(hanging);
                application.release();
            } else {
                application.start();
                application.awaitFinished();
                application.release();
                application.await(
                        "the first one logs that it has left",
                        () -> !first.log().isEmpty());
            }
            application.write(AT_RISK, 0, 1);

            application.assertLedger(application.role == QUEUE ? 0 : AT_RISK);
        });
    }

    @Test
    @Tag("long")
    void aProcessIsFrozen() throws Exception {
        startBroker();
        forEach(ALL_ROLES, application -> {
            application.keepPollInterval();
            Instance first = startAndCommit(application);
            application.awaitBegun(application.writeAround(Job.Fault.HANG, AT_RISK));
            first.freeze();
            application.start();
            application.awaitFinished();
            application.release();
            first.thaw();
            application.await(
                    "the first one logs what it has lost", () -> !first.log().isEmpty());
            application.write(AT_RISK, 0, 1);

            application.assertLedger(AT_RISK);
        });
    }

    @Test
    void aProcessIsKilled() throws Exception {
        startBroker();
        forEach(ALL_ROLES, application -> {
            Instance only = startAndCommit(application);
            application.awaitBegun(application.writeAround(Job.Fault.HANG, AT_RISK));
            only.kill();
            only.start();

            application.assertLedger(AT_RISK);
        });
    }

    @Test
    @Tag("long")
    void theBrokerRestartsDuringALongJob() throws Exception {
        startBroker();
        killDuringALongJob();
    }

    @Test
    @Tag("long")
    void threeBrokersAreKilledInTurnDuringALongJob() throws Exception {
        startThreeBrokers();
        killDuringALongJob();
    }

    private void killDuringALongJob() {
        brokers.expectFaults();
        Phaser restart = onArrival(() -> brokers.ids().forEach(id -> {
            brokers.kill(List.of(id));
            brokers.restart(List.of(id));
        }));
        forEach(ALL_ROLES, application -> {
            Job running;
            try {
                startAndCommit(application);
                running = application.writeAround(Job.Fault.HANG, AT_RISK);
                application.awaitBegun(running);
            } finally {
                restart.arriveAndAwaitAdvance();
            }
            application.write(AT_RISK, 0, 1);
            if (application.role == QUEUE) {
                application.awaitDoneExcept(running);
            }
            application.release();

            application.assertLedger(AT_RISK * brokers.ids().size());
        });
    }

    @Test
    @Tag("long")
    void handlersFailWhileOneOfThreeBrokersIsDead() throws Exception {
        startThreeBrokers();
        brokers.expectFaults();
        Phaser kill = onArrival(() -> brokers.kill(List.of(2)));
        forEach(ALL_ROLES, application -> {
            try {
                startAndCommit(application);
                application.write(AT_RISK, 200, 1);
            } finally {
                kill.arriveAndAwaitAdvance();
            }
            application.restartAfterEachEnd();
            for (Job.Fault fault : List.of(Job.Fault.THROW, Job.Fault.REFUSED, Job.Fault.EXIT)) {
                application.awaitBegun(application.writeAround(fault, AT_RISK));
                application.awaitFinished();
            }

            application.assertLedger(4 * AT_RISK);
        });
    }

    /** The broker advertises nginx's address, so the SDK's connections pass it too. */
    @Test
    @Tag("long")
    void aLongJobRunsOnceBehindNginx() throws Exception {
        int port = FreePorts.one();
        String address = "127.0.0.1:" + port;
        int longerThanIdleMs = (int) Nginx.IDLE_TIMEOUT.toMillis() * 3 / 2;
        prepareBroker("advertised.address=" + address);
        try (Nginx _ = new Nginx(root, port, brokers.address(1))) {
            brokers.restart(List.of(1));
            forEach(ALL_ROLES, application -> {
                application.connectTo(address);
                startAndCommit(application);
                application.write(1, longerThanIdleMs, 1);
                application.awaitFinished();
                application.write(AT_RISK, 0, 1);

                application.assertLedger(0);
                assertThat(application.log()).isEmpty();
            });
        }
    }

    @Test
    @Tag("long")
    void aStageHasManyResultsForEachRecordOfABacklog() throws Exception {
        startBroker();
        forEach(List.of(STAGE), application -> {
            application.write(800, 0, 50);
            application.start();

            application.assertLedger(0);
            assertThat(application.log()).isEmpty();
        });
    }

    @Test
    @Tag("long")
    void recordsAreDeletedBeforeTheGroupHasReadThem() throws Exception {
        startBroker();
        forEach(List.of(GROUP, BATCH, STAGE), application -> {
            Instance only = startAndCommit(application);
            only.stop();
            application.writeAndDelete(AT_RISK);
            application.write(AT_RISK, 0, 1);
            only.start();

            application.assertLedger(0);
            assertThat(application.log()).contains(application.name() + "-0: offset 50 does not exist any more");
        });
    }

    @Test
    @Tag("long")
    void aGroupThatHasBegunAtTheEndLosesItsPosition() throws Exception {
        startBroker();
        forEach(List.of(GROUP, STAGE), application -> {
            application.readFromNowOn();
            application.write(AT_RISK, 0, 0);
            Instance only = application.start();
            application.awaitReadingOfEachPartition();
            application.awaitFinished();
            only.stop();
            application.writeAndDelete(AT_RISK);
            application.write(AT_RISK, 0, 1);
            only.start();

            application.assertLedger(0);
            assertThat(application.done()).as("the jobs that are done").allMatch(id -> id >= AT_RISK);
            assertThat(application.log()).contains("does not exist any more");
        });
    }

    @Test
    @Tag("long")
    void aJobOutlastsItsTokenWhichIsRenewedForAWhile() throws Exception {
        try (SecureCluster secure = new SecureCluster(root, 1)) {
            secure.brokers.configure(1, "transaction.state.log.num.partitions=1");
            secure.start();
            secure.operator.runs("security grant app read,write topic:* --group * --transactional-id *");
            runner.run(secure.admin(), secure.brokers.bootstrap(), ALL_ROLES, application -> {
                try (RenewedTokenFiles tokens = new RenewedTokenFiles(secure, "app", TOKEN_LIFE)) {
                    application.signInWith(tokens.directory());
                    application.write(1, 0, 1);
                    startAndCommit(application);
                    application.write(1, (int) TOKEN_LIFE.plusSeconds(3).toMillis(), 1);

                    application.assertLedger(0);
                    assertThat(application.log()).isEmpty();
                }

                Eventually.holds(
                        Application.WAIT,
                        "the last token expires",
                        () -> application.log().contains("expired"));
                int doneCount = application.done().size();
                application.write(AT_RISK, 0, 0);
                Instant later = Instant.now().plusSeconds(3);
                Eventually.holds(
                        Application.WAIT,
                        "the client has had time to read",
                        () -> Instant.now().isAfter(later));
                assertThat(application.done()).hasSize(doneCount);
            });
        }
    }

    private static Instance startAndCommit(Application application) throws IOException {
        application.write(COMMITTED, 0, 0);
        Instance instance = application.start();
        application.awaitFinished();
        return instance;
    }

    private void startBroker() throws IOException {
        prepareBroker();
        brokers.restart(List.of(1));
    }

    private void startThreeBrokers() throws IOException {
        brokers = threeBrokers;
        prepareBroker();
        brokers.restart(brokers.ids());
    }

    /** Runs the action once all applications have arrived. */
    private Phaser onArrival(Runnable action) {
        return new Phaser(runner.applicationCount(ALL_ROLES)) {
            @Override
            protected boolean onAdvance(int phase, int parties) {
                action.run();
                return true;
            }
        };
    }

    /** Chooses the broker's ports and settings, without starting it. */
    private void prepareBroker(String... settings) throws IOException {
        List<String> all = new ArrayList<>(List.of(
                "offsets.topic.num.partitions=1",
                "share.coordinator.state.topic.num.partitions=1",
                "transaction.state.log.num.partitions=1"));
        all.addAll(List.of(settings));
        brokers.startSome(List.of(), root, all.toArray(String[]::new));
    }

    private void forEach(List<Role> roles, StoryRunner.Story story) {
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            runner.run(cluster, brokers.bootstrap(), roles, story);
        }
    }
}
