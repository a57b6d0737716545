package io.lograft.it.applications;

import static io.lograft.it.applications.Role.GROUP;
import static io.lograft.it.applications.Role.QUEUE;
import static io.lograft.it.applications.Role.STAGE;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.testing.FreePorts;
import io.lograft.testing.TestSize;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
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

    @TempDir
    static Path installed;

    private static Programs programs;

    @RegisterExtension
    final ClusterProcesses broker = new ClusterProcesses(1);

    @TempDir
    Path root;

    private String storyName;

    private interface Story {
        void tell(Application application) throws Exception;
    }

    @BeforeAll
    static void install() throws Exception {
        programs = new Programs(installed);
    }

    @BeforeEach
    void noteTheStory(TestInfo test) {
        storyName = test.getDisplayName();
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

            // A stage runs its function again for the records of the aborted transaction.
            application.assertLedger(application.client.isWhole() && application.role != STAGE ? 0 : AT_RISK);
            assertThat(application.log()).contains("the database is down");
        });
    }

    @Test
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
    void theBrokerRestartsDuringALongJob() throws Exception {
        startBroker();
        broker.expectFaults();
        Phaser restart = new Phaser(applicationCount(ALL_ROLES)) {
            @Override
            protected boolean onAdvance(int phase, int parties) {
                broker.kill(List.of(1));
                broker.restart(List.of(1));
                return true;
            }
        };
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

            application.assertLedger(AT_RISK);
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
        try (Nginx _ = new Nginx(root, port, broker.address(1))) {
            broker.restart(List.of(1));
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
        forEach(List.of(GROUP, STAGE), application -> {
            Instance only = startAndCommit(application);
            only.stop();
            application.writeAndDelete(AT_RISK);
            application.write(AT_RISK, 0, 1);
            only.start();

            application.assertLedger(0);
            assertThat(application.log()).contains(application.name() + "-0: offset 50 does not exist any more");
        });
    }

    private static Instance startAndCommit(Application application) throws IOException {
        application.write(COMMITTED, 0, 0);
        Instance instance = application.start();
        application.awaitFinished();
        return instance;
    }

    private void startBroker() throws IOException {
        prepareBroker();
        broker.restart(List.of(1));
    }

    /** Chooses the broker's ports and settings, without starting it. */
    private void prepareBroker(String... settings) throws IOException {
        List<String> all = new ArrayList<>(List.of(
                "offsets.topic.num.partitions=1",
                "share.coordinator.state.topic.num.partitions=1",
                "transaction.state.log.num.partitions=1"));
        all.addAll(List.of(settings));
        broker.startSome(List.of(), root, all.toArray(String[]::new));
    }

    private int applicationCount(List<Role> roles) {
        return roles.stream().mapToInt(role -> clientsOf(role).size()).sum();
    }

    /** In the gate, the clients take turns: a story has two of them for groups, and one for each other role. */
    private List<Client> clientsOf(Role role) {
        List<Client> all = new ArrayList<>(
                Stream.of(Client.values()).filter(client -> client.has(role)).toList());
        Collections.rotate(all, (storyName + role).hashCode());
        return TestSize.of(all.subList(0, role == GROUP ? 2 : 1), all);
    }

    /** Tells the story with each client in each of these roles, and reports all that fail. */
    private void forEach(List<Role> roles, Story story) {
        List<Executable> outcomes = new ArrayList<>();
        try (Lograft cluster = Lograft.connect(broker.bootstrap());
                ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Role role : roles) {
                for (Client client : clientsOf(role)) {
                    String name = (client + "-" + role).toLowerCase(Locale.ROOT);
                    Future<?> outcome = threads.submit(() -> {
                        try (Application application = new Application(client, role, name, cluster, programs, root)) {
                            application.connectTo(broker.bootstrap());
                            story.tell(application);
                        }
                        return name;
                    });
                    outcomes.add(() -> rethrow(name, outcome));
                }
            }
        }
        Assertions.assertAll(outcomes);
    }

    private static void rethrow(String name, Future<?> outcome) throws InterruptedException {
        try {
            outcome.get();
        } catch (ExecutionException failed) {
            throw new AssertionError(name + ": " + failed.getCause().getMessage(), failed.getCause());
        }
    }
}
