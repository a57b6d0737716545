package io.lograft.it.faults;

import static io.lograft.it.faults.FaultSoak.HEALING_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.NewMirror;
import io.lograft.client.NewTopic;
import io.lograft.client.TopicDescription;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.CommittedEnds;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.TestTopic;
import io.lograft.it.load.Audit;
import io.lograft.it.load.KafkaLoad;
import io.lograft.it.load.LoadShape;
import io.lograft.it.load.NamedLoad;
import io.lograft.it.load.RecordLoad;
import io.lograft.it.queues.WorkerLoad;
import io.lograft.it.schema.RegistryCalls;
import io.lograft.it.schema.SchemaLoad;
import io.lograft.it.security.SecureUser;
import io.lograft.it.transactions.ClientLibraries;
import io.lograft.it.transactions.TransactionLoad;
import java.io.IOException;
import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assertions;

/**
 * The loads of all features at once, at low rates. The order of its life: {@link #start}, the faults, {@link #audit},
 * {@link #close}. For one thread.
 */
final class EveryLoad implements AutoCloseable {
    private static final String KEYED = "keyed";
    private static final String MIRRORED = "mirrored";
    private static final String DOWNLOADED = "lograft_remote_downloaded_bytes";
    private static final int KEYED_PER_SECOND = 100;
    private static final int MIRRORED_PER_SECOND = 25;
    private static final int KAFKA_PER_SECOND = 10;
    private static final int NAMED_PER_SECOND = 3;
    private static final int JOBS_PER_SECOND = 8;
    private static final Duration TRANSACTION_PAUSE_MAX = Duration.ofSeconds(3);
    private static final int COMMITS_MIN = 10;

    /** Faults are shorter, so no record may fail. */
    private static final Duration DELIVERY_MAX = Duration.ofMinutes(10);

    private final SecureUser user;
    private final Lograft admin;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private Lograft cluster;
    private HttpClient https;
    private RecordLoad keyed;
    private RecordLoad mirrored;
    private KafkaLoad kafka;
    private NamedLoad named;
    private TransactionLoad transactions;
    private WorkerLoad queue;
    private SchemaLoad schemas;

    /** All clients sign in as the user. The administrator only creates the mirror and changes settings. */
    EveryLoad(SecureUser user, Lograft admin) {
        this.user = user;
        this.admin = admin;
    }

    /**
     * Creates the topics and a mirror of the source, and returns once every load runs. Some loads are awaited before
     * the next begins, because brokers that have just started are slow.
     */
    void start(FaultSoak soak, ClusterProcesses source, long seed) throws IOException, GeneralSecurityException {
        cluster = open(user.connect());
        https = user.https();
        opened.push(https::shutdownNow);
        queue = open(new WorkerLoad(
                cluster, user.kafkaSettings(), "tasks", soak.reports().resolve("turns.txt")));
        queue.start(seed, JOBS_PER_SECOND);
        queue.awaitProgress(HEALING_MAX);
        TestTopic.create(cluster, KEYED);
        keyed = open(RecordLoad.start(cluster, KEYED, new LoadShape(2, 1, 0, KEYED_PER_SECOND, DELIVERY_MAX)));
        kafka = open(KafkaLoad.start(cluster, user.kafkaSettings(), KAFKA_PER_SECOND));
        // Kafka's group is a classic one, so the SDK's gets an even seed for the other protocol.
        named = open(NamedLoad.start(cluster, 2 * seed, NAMED_PER_SECOND));
        schemas = open(SchemaLoad.start(cluster, registries()));
        schemas.awaitProgress(HEALING_MAX);
        startMirror(source);
        transactions = open(new TransactionLoad(cluster, user.kafkaSettings(), soak.reports()));
        transactions.start(seed, ClientLibraries.signedInAs(user), TRANSACTION_PAUSE_MAX);
        awaitProgress();
        enableRemoteStorage();
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.push(resource);
        return resource;
    }

    private List<RegistryCalls> registries() throws IOException {
        List<RegistryCalls> registries = new ArrayList<>();
        for (int id : user.brokers().remainingIds()) {
            registries.add(user.calls(https, user.brokers().registryAddress(id)));
        }
        return registries;
    }

    private void startMirror(ClusterProcesses source) {
        Lograft atSource = open(Lograft.connect(source.bootstrap()));
        atSource.admin().createTopic(NewTopic.of(MIRRORED).withPartitions(2));
        mirrored =
                open(RecordLoad.start(atSource, MIRRORED, new LoadShape(1, 0, 0, MIRRORED_PER_SECOND, DELIVERY_MAX)));
        NewMirror mirror = NewMirror.of("source", source.kafkaBootstrap()).withTopics(List.of(MIRRORED));
        admin.admin().mirrors().create(mirror);
    }

    /** The topic of Kafka's clients stays local, so that the files of its replicas can be compared from offset 0. */
    private void enableRemoteStorage() {
        Map<String, String> settings = Map.of("remote.storage.enable", "true", "remote.upload.interval.ms", "15000");
        admin.admin().describeTopics(List.of()).stream()
                .filter(topic -> !topic.isInternal() && !topic.name().equals(KafkaLoad.TOPIC))
                .forEach(topic -> Eventually.holds(HEALING_MAX, topic.name() + " uses remote storage", () -> {
                    admin.admin().alterTopic(topic.name(), settings, List.of());
                    return true;
                }));
    }

    /** Returns once each load has gone on. Fails if one has stopped, or has seen what must not be. */
    void awaitProgress() {
        keyed.awaitMore(1, HEALING_MAX);
        keyed.check();
        kafka.awaitReaders(HEALING_MAX);
        transactions.awaitCommits(HEALING_MAX);
        queue.awaitProgress(HEALING_MAX);
        schemas.awaitProgress(HEALING_MAX);
        awaitMirror();
    }

    private void awaitMirror() {
        mirrored.check();
        long count = mirrored.acknowledgedCount();
        Eventually.holds(
                HEALING_MAX,
                () -> "the mirror has " + count + " records: "
                        + admin.admin().mirrors().list(),
                () -> CommittedEnds.total(cluster, MIRRORED) >= count);
    }

    /** How far the loads have come. */
    String progress() {
        return "%d keyed records, %d records for the mirror, %d validated records, commits %s, verdicts %s"
                .formatted(
                        keyed.acknowledgedCount(),
                        mirrored.acknowledgedCount(),
                        schemas.count(),
                        transactions.commitCounts(),
                        queue.confirmedCounts());
    }

    /** Ends each load and checks what became of it. The cluster must be healthy. */
    void audit(SoakReport report) {
        report.add("keyed", this::auditFromTheBucket);
        report.add("Kafka's", () -> kafka.finish(HEALING_MAX));
        report.add("named", () -> {
            named.finish(HEALING_MAX);
            return named.audit().replaceFirst("^names +", "");
        });
        report.add("mirror", () -> {
            mirrored.finish(HEALING_MAX);
            awaitMirror();
            return mirrored.audit(cluster);
        });
        report.add("schemas", () -> schemas.finish(registries(), HEALING_MAX));
        report.add("transactions", () -> transactions.finish(COMMITS_MIN, HEALING_MAX));
        report.add("queue", () -> queue.finish(HEALING_MAX));
    }

    private String auditFromTheBucket() throws IOException, GeneralSecurityException {
        keyed.finish(HEALING_MAX);
        Eventually.holds(
                HEALING_MAX,
                () -> "each partition's first records have left the disks: "
                        + cluster.admin().describeTopic(KEYED),
                () -> localStarts().stream().allMatch(start -> start > 0));
        long remoteCount = localStarts().stream().mapToLong(Long::longValue).sum();
        long before = user.metricSum(DOWNLOADED);
        Audit.Report audit = keyed.audit(cluster);
        long downloaded = user.metricSum(DOWNLOADED) - before;
        assertThat(downloaded)
                .as("bytes that the audit has read from the bucket")
                .isPositive();
        return "%s%n%d of them had left their leader's disk, and the audit read %d bytes from the bucket"
                .formatted(audit, remoteCount, downloaded);
    }

    private List<Long> localStarts() {
        return cluster.admin().describeTopic(KEYED).partitions().stream()
                .map(partition -> partition
                        .log()
                        .flatMap(TopicDescription.Log::remote)
                        .map(TopicDescription.Remote::localStart)
                        .orElse(0L))
                .toList();
    }

    /** Closes all clients, the newest first, also if one of them fails. A second call does nothing. */
    @Override
    public void close() {
        List<AutoCloseable> resources = List.copyOf(opened);
        opened.clear();
        Assertions.assertAll(resources.stream().map(resource -> resource::close));
    }
}
