package io.lograft.it.faults;

import static io.lograft.it.faults.FaultSoak.HEALING_MAX;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.client.Lograft;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.CommittedEnds;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.load.ProducerChurn;
import io.lograft.it.released.Release;
import io.lograft.it.remote.S3Program;
import io.lograft.it.remote.S3Server;
import io.lograft.it.schema.RegistryCalls;
import io.lograft.it.security.SecureUser;
import io.lograft.it.table.TableWorkers;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.testing.TestSeeds;
import java.io.IOException;
import java.io.PrintStream;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The life of a cluster under production's conditions. Five brokers with TLS, the threads of 16 cores and delayed links
 * begin as the last release with an {@link AgedTopic}, and are upgraded under {@link EveryLoad}. Then {@link ProducerChurn} and a table's worker
 * join, and {@link Ailments} come one after the other. No broker restarts meanwhile, so {@link ResourceUse} sees any leak.
 * The voters take many snapshots of the metadata. In the end all brokers and their disks are lost, and the cluster is restored from the bucket.
 *
 * <p>{@code make soak TESTS=ProductionSoakTest MINUTES=60} runs it. The summary and all logs are left in
 * {@code target/production-soak}.
 */
@Tag("faults")
@Tag("long")
@Tag("soak")
@Tag("root")
class ProductionSoakTest {
    private static final int BROKERS = 5;
    private static final int CORES = 16;
    private static final String TABLE = "named";
    private static final Release RELEASE = Release.last();
    private static final Duration USUAL_TIME = Duration.ofMinutes(10);
    private static final Duration SAMPLE_INTERVAL = Duration.ofMinutes(2);
    private static final Duration CALM = Duration.ofSeconds(10);
    /** The round trip between two zones. */
    private static final Duration NEAR = Duration.ofMillis(2);
    /** The round trip to the last broker, which is in another region. */
    private static final Duration FAR = Duration.ofMillis(20);

    /** The bound on producers is one that the churn reaches within minutes. */
    private static final List<String> SETTINGS = List.of(
            "log.journal.bytes=16777216",
            "log.segment.bytes=262144",
            "log.local.retention.bytes=262144",
            "log.open.files.max=100",
            "num.threads.per.pool=" + CORES,
            "max.producer.states=5000",
            "health.probation.ms=5000",
            "metadata.log.max.entries.between.snapshots=100");

    @RegisterExtension
    final ClusterProcesses brokers = ClusterProcesses.onHosts(BROKERS)
            .withKafka()
            .withRegistry()
            .withRest()
            .withDiskFaults();

    @RegisterExtension
    final ClusterProcesses source = new ClusterProcesses(1).withKafka();

    @RegisterExtension
    final S3Server bucket = new S3Server(S3Program.S3PROXY);

    @RegisterExtension
    final TableWorkers tableWorkers = new TableWorkers();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final long seed = TestSeeds.one();
    private final SoakReport report = new SoakReport();
    private final MetadataSnapshots snapshots = new MetadataSnapshots(brokers);
    private FaultSoak soak;
    private PrintStream events;
    private EveryServer servers;
    private Operator operator;
    private SecureUser user;
    private AgedTopic aged;

    @Test
    void anUpgradedClusterKeepsItsPromisesWithoutGrowingAndIsRestored() throws Exception {
        soak = FaultSoak.prepare(brokers, "production-soak", USUAL_TIME);
        long endNs = System.nanoTime() + soak.time().toNanos();
        System.out.println("seed " + seed + ", the brokers' files are in " + directory);
        try (PrintStream file =
                new PrintStream(soak.reports().resolve("events.txt").toFile(), UTF_8)) {
            events = file;
            startRelease();
            if (runLoads(endNs)) {
                report.add("restore", this::loseAndRestore);
            }
            soak.report(report.toString());
            report.assertClean();
        } finally {
            soak.keepBrokerLogs();
        }
    }

    private void startRelease() throws IOException, ObjectStoreException {
        servers = EveryServer.prepare(brokers, source, bucket, directory);
        for (int id : brokers.ids()) {
            for (int other = id + 1; other <= BROKERS; other++) {
                brokers.hosts().setDistance(id, other, other == BROKERS ? FAR : NEAR);
            }
            brokers.surround(id, Map.of("_JAVA_OPTIONS", "-Xmx1g -Xmn96m -XX:ActiveProcessorCount=" + CORES));
            brokers.use(id, RELEASE);
            servers.configure(id, SETTINGS);
        }
        brokers.restart(brokers.ids());
        operator = servers.administrator().operator();
        aged = new AgedTopic(brokers, bucket, operator);
        try (Lograft admin = servers.administrator().connect()) {
            Faults.awaitHealth(admin, HEALING_MAX);
            aged.create(admin);
        }
        user = servers.addApplication();
    }

    /** Returns true if the loads ran to the end. */
    private boolean runLoads(long endNs) throws IOException, GeneralSecurityException {
        try (Lograft admin = servers.administrator().connect();
                Lograft application = user.connect();
                HttpClient https = user.https();
                EveryLoad loads = new EveryLoad(user, admin)) {
            if (!report.add("upgrade", () -> upgradeUnderLoad(admin, loads))) {
                return false;
            }
            startTableWorker();
            Ailments ailments = new Ailments(brokers, admin, seed);
            ResourceUse resources = new ResourceUse(brokers, soak.reports());
            try (ProducerChurn churn = ProducerChurn.start(application, user.kafkaSettings(), restPorts(https))) {
                boolean hasSurvived = report.add(
                        "faults",
                        () -> suffer(ailments, resources, endNs, () -> {
                            Faults.awaitHealth(admin, HEALING_MAX);
                            loads.awaitProgress();
                            churn.check();
                            note(loads.progress());
                        }));
                report.add("resources", resources::audit);
                if (hasSurvived) {
                    report.add("churn", () -> churn.finish(HEALING_MAX));
                    loads.audit(report);
                    report.add("aged topic", () -> aged.audit(application));
                    report.add("snapshots", snapshots::audit);
                    report.add("table", () -> auditTable(CommittedEnds.total(application, TABLE)));
                }
                return hasSurvived;
            }
        }
    }

    private String upgradeUnderLoad(Lograft admin, EveryLoad loads) throws IOException, GeneralSecurityException {
        Faults.awaitHealth(admin, HEALING_MAX);
        loads.start(soak, source, seed);
        for (int id : brokers.ids()) {
            note("broker " + id + " is upgraded");
            succeeds("broker safe-to-stop " + id);
            brokers.stop(List.of(id));
            brokers.useTodays(id);
            brokers.restart(List.of(id));
            Faults.awaitHealth(admin, HEALING_MAX);
            loads.awaitProgress();
        }
        operator.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);
        return "%d brokers went from %s to metadata version %d under all loads"
                .formatted(BROKERS, RELEASE, MetadataVersion.LATEST);
    }

    private void succeeds(String command) {
        Eventually.holds(
                HEALING_MAX,
                () -> command + " succeeds: " + operator.tries(command),
                () -> operator.tries(command).status() == 0);
    }

    private void startTableWorker() throws IOException {
        tableWorkers.start(
                brokers.bootstrap(),
                "--security %s --topic %s --to %s --commit-interval 20s"
                        .formatted(user.files(), TABLE, directory.resolve("lake")));
    }

    private List<RegistryCalls> restPorts(HttpClient https) throws IOException {
        List<RegistryCalls> ports = new ArrayList<>();
        for (int id : brokers.ids()) {
            ports.add(user.calls(https, brokers.restAddress(id)));
        }
        return ports;
    }

    private String suffer(Ailments ailments, ResourceUse resources, long endNs, Runnable awaitRecovery)
            throws IOException {
        long sampleNs = System.nanoTime();
        do {
            note("over: " + ailments.injectOne());
            awaitRecovery.run();
            snapshots.observe();
            Faults.pause(CALM);
            if (System.nanoTime() >= sampleNs) {
                note(resources.sample());
                sampleNs += SAMPLE_INTERVAL.toNanos();
            }
        } while (System.nanoTime() < endNs);
        return "seed %d, %d minutes%n%s".formatted(seed, soak.time().toMinutes(), ailments.counts());
    }

    private void note(String event) {
        events.println(Instant.now() + " " + event);
        assertThat(brokers.ids()).as("brokers that should run").allMatch(brokers::isAlive);
    }

    private String auditTable(long recordCount) {
        operator.sees("table status", TABLE + " +\\w+ +" + recordCount + " ");
        return "its worker reports a row for each of the " + recordCount + " records of " + TABLE;
    }

    private String loseAndRestore() {
        note("the cluster is backed up and lost");
        BackedUpRecords records;
        try (Lograft cluster = user.connect()) {
            records = BackedUpRecords.read(cluster);
        }
        String schemas = operator.runs("schema list");
        operator.runs("cluster backup");
        operator.runs("storage verify");

        brokers.kill(brokers.ids());
        for (int id : brokers.ids()) {
            Stream.of(brokers.logDirectory(id), brokers.metadataDirectory(id))
                    .filter(Files::exists)
                    .forEach(ClusterProcesses::deleteTree);
        }
        brokers.restart(brokers.ids());
        operator.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);
        note(operator.runs("cluster restore --execute --from " + S3Server.URL));

        assertThat(operator.runs("schema list")).isEqualTo(schemas);
        succeeds("cluster health");
        try (Lograft restored = user.connect()) {
            return records.assertIn(restored) + ", and the application's password and ACLs work";
        }
    }
}
