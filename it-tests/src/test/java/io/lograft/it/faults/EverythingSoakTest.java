package io.lograft.it.faults;

import static io.lograft.it.faults.FaultSoak.HEALING_MAX;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.client.Lograft;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.ReplicaFiles;
import io.lograft.it.hosts.Hosts;
import io.lograft.it.load.KafkaLoad;
import io.lograft.it.remote.S3Program;
import io.lograft.it.remote.S3Server;
import io.lograft.it.security.SecureUser;
import io.lograft.testing.TestSeeds;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The random faults of {@link SoakTest} under {@link EveryLoad}, in a cluster with TLS, passwords and ACLs, the journal,
 * a bucket and simulated cloud volumes. After a third of the time the last broker dies for good, and no command is
 * given. That broker has no vote, as the faults go on before healing would have moved one. The
 * bucket and the mirror's source suffer no faults, and the source is an open cluster.
 *
 * <p>{@code make soak} runs it for 30 minutes. The summary and all logs are left in {@code target/everything-soak}. A
 * failure also leaves the brokers' files.
 */
@Tag("faults")
@Tag("soak")
class EverythingSoakTest {
    /** Healing needs one broker more than a partition has replicas. */
    private static final int BROKERS = Math.max(4, Integer.getInteger("soak.brokers", 4));

    private static final Duration USUAL_TIME = Duration.ofMinutes(10);
    private static final Duration DEAD_AFTER = Duration.ofSeconds(20);

    /** Segments and the journal are small, so that compaction, tiers and checkpoints are at work all the time. */
    private static final List<String> SETTINGS = List.of(
            "balance.dead.after.ms=" + DEAD_AFTER.toMillis(),
            "log.journal.bytes=4194304",
            "log.segment.bytes=32768",
            "log.local.retention.bytes=32768");

    @RegisterExtension
    final ClusterProcesses brokers = (Hosts.arePossible()
                    ? ClusterProcesses.onHosts(BROKERS)
                    : new ClusterProcesses(BROKERS))
            .withKafka()
            .withRegistry();

    @RegisterExtension
    final ClusterProcesses source = new ClusterProcesses(1).withKafka();

    @RegisterExtension
    final S3Server bucket = new S3Server(S3Program.S3PROXY);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final long seed = TestSeeds.one();
    private final SoakReport report = new SoakReport();
    private FaultSoak soak;
    private CloudVolume volume;

    @Test
    void allFeaturesKeepTheirPromisesWhileABrokerDiesForGood() throws Exception {
        soak = FaultSoak.prepare(brokers, "everything-soak", USUAL_TIME);
        System.out.println("seed " + seed + ", the brokers' files are in " + directory);
        EveryServer servers = EveryServer.prepare(brokers, source, bucket, directory);
        brokers.ids().forEach(id -> servers.configure(id, SETTINGS));
        volume = CloudVolume.attach(brokers, directory.resolve("volume"));
        brokers.restart(brokers.ids());
        SecureUser administrator = servers.administrator();
        SecureUser user = servers.addApplication();
        try (Lograft admin = administrator.connect();
                EveryLoad loads = new EveryLoad(user, admin);
                DeadBroker dead = new DeadBroker(brokers, admin.admin(), BROKERS)) {
            if (report.add("start", () -> start(admin, loads))) {
                boolean hasSurvived = report.add("run", () -> suffer(admin, loads, dead));
                report.add("faults", soak::faultCounts);
                if (hasSurvived) {
                    audit(loads, dead, administrator, user);
                    report.add("files", () -> compareFiles(admin, loads));
                } else {
                    report.add("until then", loads::progress);
                }
            }
            soak.report(report.toString());
            report.assertClean();
        } finally {
            soak.keepBrokerLogs();
            Files.writeString(soak.reports().resolve("source.log"), source.said(1));
        }
    }

    private String start(Lograft admin, EveryLoad loads) throws IOException, GeneralSecurityException {
        Faults.awaitHealth(admin, HEALING_MAX);
        loads.start(soak, source, seed);
        return "all loads run on %d brokers, which count as dead after %d s".formatted(BROKERS, DEAD_AFTER.toSeconds());
    }

    private String suffer(Lograft admin, EveryLoad loads, DeadBroker dead) throws IOException {
        long deathNs = System.nanoTime() + soak.time().dividedBy(3).toNanos();
        try (PrintStream events =
                new PrintStream(soak.reports().resolve("faults.txt").toFile(), UTF_8)) {
            return soak.suffer(admin, seed, event -> note(events, event), () -> {
                if (!dead.hasDied() && System.nanoTime() >= deathNs) {
                    note(events, "broker " + BROKERS + " dies for good");
                    dead.die(soak.time().plus(HEALING_MAX));
                }
                loads.awaitProgress();
                note(events, loads.progress());
            });
        }
    }

    /** Also fails for a broker that has ended by itself, which the next fault could start again unnoticed. */
    private void note(PrintStream events, String event) {
        events.println(Instant.now() + " " + event);
        assertThat(brokers.remainingIds()).as("brokers that should run").allMatch(brokers::isAlive);
    }

    private void audit(EveryLoad loads, DeadBroker dead, SecureUser administrator, SecureUser user) {
        report.add("healing", () -> dead.awaitHealing(HEALING_MAX));
        loads.audit(report);
        report.add("bucket", () -> auditBucket(administrator));
        report.add("journal", () -> auditJournal(user));
        report.add("volume", volume::audit);
        report.add("security", () -> auditAcls(user));
    }

    private String auditBucket(SecureUser administrator) throws ObjectStoreException {
        administrator.operator().runs("storage verify");
        List<ObjectStore.Listed> objects = new ArrayList<>();
        try (ObjectStore store = bucket.store()) {
            for (List<ObjectStore.Listed> page = store.list("", "");
                    !page.isEmpty();
                    page = store.list("", page.getLast().key())) {
                objects.addAll(page);
            }
        }
        return "%d objects with %d bytes, and \"storage verify\" finds no fault"
                .formatted(
                        objects.size(),
                        objects.stream()
                                .mapToLong(ObjectStore.Listed::sizeBytes)
                                .sum());
    }

    private static String auditJournal(SecureUser user) throws IOException, GeneralSecurityException {
        long rounds = user.metricSum("lograft_journal_rounds");
        assertThat(rounds).as("flushes through the journal").isPositive();
        return rounds + " flushes have shared its fsyncs since the brokers last started";
    }

    private static String auditAcls(SecureUser user) {
        assertThat(user.operator().tries("mirror pause source").err()).contains("AUTHORIZATION_FAILED");
        return "all loads signed in with a password over TLS, and a command without an ACL is denied";
    }

    private String compareFiles(Lograft admin, EveryLoad loads) throws IOException {
        loads.close();
        Faults.awaitHealth(admin, brokers.remainingIds()::contains, HEALING_MAX);
        ReplicaFiles files = ReplicaFiles.of(admin, KafkaLoad.TOPIC);
        brokers.stop(brokers.remainingIds());
        files.assertSameEverywhere(brokers);
        return "all replicas of " + KafkaLoad.TOPIC + " have the same batches";
    }
}
