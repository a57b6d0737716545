package io.lograft.it.security;

import static io.lograft.it.security.KafkaStateLoads.PARTITIONS;
import static io.lograft.it.security.KafkaStateLoads.ROUND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TopicDescription;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.RawCalls;
import io.lograft.model.TopicId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fills all parts of the memory plan at once, in broker 1 with 256 MiB of heap and the default limits. Broker 2 is a follower
 * that is paused, so that writes stay in memory. A third broker is the source of a mirror.
 *
 * <p>{@link #grow} must have a load for each part, or this class does not compile.
 */
@Tag("security")
@Timeout(600)
@Tag("long")
final class FullMemoryPlanTest {
    private static final Duration FILL_MAX = Duration.ofSeconds(90);

    /** Parts whose loads need the second broker or free memory to begin, or that stay filled without a time limit. */
    private static final Set<MemoryBudgetCategory> LASTING = EnumSet.of(
            MemoryBudgetCategory.QUEUES,
            MemoryBudgetCategory.PARSED_SCHEMAS,
            MemoryBudgetCategory.READING,
            MemoryBudgetCategory.READ_CACHE,
            MemoryBudgetCategory.RESPONSES,
            MemoryBudgetCategory.FETCHES_OF_BROKERS,
            MemoryBudgetCategory.RELAYED_RESPONSES,
            MemoryBudgetCategory.UNVERIFIED_BROKERS);

    @RegisterExtension
    final ClusterProcesses brokers =
            new ClusterProcesses(2).withKafka().withRegistry().withRest();

    @RegisterExtension
    final ClusterProcesses source = new ClusterProcesses(1).withKafka();

    private Lograft cluster;
    private Lograft atSource;
    private RawCalls calls;
    private KafkaPipeline kafka;
    private FeatureMemoryLoads features;
    private ClientMemoryLoads clients;
    private List<Integer> mirroredHere;
    private int groupCount;
    private int producerCount;
    private int transactionalIdCount;

    @AfterEach
    void disconnect() throws Exception {
        for (AutoCloseable client : Arrays.asList(clients, kafka, calls, cluster, atSource)) {
            if (client != null) {
                client.close();
            }
        }
    }

    @Test
    void aBrokerWhoseMemoryIsFullInAllPartsRefusesClearlyAndServesAgain(@TempDir Path root) throws Exception {
        start(root);

        // The cache of the newest batches turns off as the heap fills, so it is the one part that is full only before
        // that.
        fill(part -> part == MemoryBudgetCategory.LOG_TAILS);
        fill(LASTING::contains);
        fill(part -> part.kind() == MemoryBudgetCategory.Kind.STATE);
        takeAllState();
        assertThat(clients.openPublishers().get(1, TimeUnit.MINUTES).getDescription())
                .contains("(limit heap)");
        brokers.pause(2);
        // The broker ends the remaining loads after 5 to 60 seconds. The mirror's load cannot be repeated for long.
        fill(part -> part != MemoryBudgetCategory.LOG_TAILS && part != MemoryBudgetCategory.MIRRORS);
        features.writeAtSource(atSource, mirroredHere);
        MemoryPlanUsage full = fillToCommonLimit();

        assertWritesRestorePoint();
        long liveBytes = brokers.liveHeapBytes(1);
        System.out.printf(
                "%s%nlive heap: %d MiB, direct buffers: %d MiB%n", full, liveBytes >> 20, full.directBytes() >> 20);
        assertThat(full.freeSharedBytes()).isPositive();
        assertThat(full.refusals(OverloadLimitName.HEAP)).isPositive();
        assertThatThrownBy(clients::publishLargeRecord).hasMessageContaining("(limit ");
        brokers.awaitReady(List.of(1));
        assertThat(KafkaStateLoads.commit(kafka, 0, ""))
                .as("commits of known groups")
                .isEqualTo(ROUND * PARTITIONS);

        clients.close();
        brokers.resume(2);
        assertServesAgain();
        assertThat(brokers.said(1)).doesNotContain("OutOfMemory", "OutOfDirectMemory");
    }

    private void start(Path root) throws Exception {
        source.startSome(List.of(), root.resolve("source"));
        source.launch(source.ids());
        Path bucket = Files.createDirectories(root.resolve("bucket"));
        // The launcher allows as much, which is 1.5 times the heap.
        brokers.surround(1, Map.of("_JAVA_OPTIONS", "-XX:MaxDirectMemorySize=384m"));
        brokers.startSome(
                List.of(1),
                root,
                "remote.storage.url=" + bucket.toUri(),
                "remote.storage.upload.max.bytes.per.second=20000",
                "remote.storage.backup.interval.ms=5000",
                "log.cleaner.io.max.bytes.per.second=20000",
                "log.cleaner.backoff.ms=500",
                "log.retention.check.interval.ms=500",
                "broker.session.timeout.ms=600000",
                "replica.lag.time.max.ms=600000",
                "health.mode=advise",
                "balance.mode=off",
                "offsets.topic.num.partitions=2",
                "offsets.topic.replication.factor=1",
                "transaction.state.log.num.partitions=2",
                "transaction.state.log.replication.factor=1",
                "share.coordinator.state.topic.num.partitions=1",
                "share.coordinator.state.topic.replication.factor=1",
                "schemas.topic.replication.factor=1");
        cluster = Lograft.connect(brokers.address(1));
        calls = new RawCalls(brokers.address(1));
        kafka = new KafkaPipeline(brokers.grpcPort(1) + 3);
        features = new FeatureMemoryLoads(brokers, cluster, calls);
        features.createOldTieredTopic();
        features.startCompaction();
        // The compaction of a coordinator's log must not come first, and take the low rate for itself.
        fill(part -> part == MemoryBudgetCategory.COMPACTION);
        features.createTopic(NewTopic.of("t").withPartitions(PARTITIONS));
        KafkaStateLoads.awaitCoordinators(kafka);
        features.createDelayedQueue();
        features.createValidatedTopic();
        clients = new ClientMemoryLoads(brokers.grpcPort(1), features, cluster);
        features.inflateOldTieredTopic(bucket);
        fill(part -> part == MemoryBudgetCategory.REMOTE_CACHE || part == MemoryBudgetCategory.REMOTE_INDEXES);
        features.startUploads();

        brokers.restart(List.of(2));
        source.awaitReady(source.ids());
        atSource = Lograft.connect(source.bootstrap());
        features.createMirror(source, atSource);
        mirroredHere = ledByFirstBroker("mirrored");
        TopicId stalled = cluster.admin()
                .createTopic(NewTopic.of("stalled").withPartitions(24).withReplication(2))
                .id();
        clients.stallAt(stalled, ledByFirstBroker("stalled"));
    }

    private List<Integer> ledByFirstBroker(String topic) {
        return cluster.admin().describeTopic(topic).partitions().stream()
                .filter(partition -> partition.leader() == 1)
                .map(TopicDescription.Partition::number)
                .toList();
    }

    /** Adds load until one page of metrics shows all these parts filled. A load whose time runs out is added again. */
    private void fill(Predicate<MemoryBudgetCategory> parts) {
        Eventually.holds(
                FILL_MAX,
                () -> "these are filled: " + unfilled(usage(), parts) + "\n" + usage(),
                () -> growUnfilled(usage(), parts));
    }

    /** Returns true if all were filled already. */
    private boolean growUnfilled(MemoryPlanUsage usage, Predicate<MemoryBudgetCategory> parts) throws IOException {
        List<MemoryBudgetCategory> unfilled = unfilled(usage, parts);
        for (MemoryBudgetCategory part : unfilled) {
            grow(part).add();
        }
        return unfilled.isEmpty();
    }

    private static List<MemoryBudgetCategory> unfilled(MemoryPlanUsage usage, Predicate<MemoryBudgetCategory> parts) {
        return Stream.of(MemoryBudgetCategory.values())
                .filter(parts)
                .filter(part -> !usage.isFilled(part))
                .toList();
    }

    private interface Load {
        void add() throws IOException;
    }

    private Load grow(MemoryBudgetCategory part) {
        return switch (part) {
            // These follow by themselves from the records that the test has written.
            case COMPACTION, MIRRORS, REMOTE_UPLOADS, REMOTE_MANIFESTS -> () -> {};
            case QUEUES -> features::askForDelayedRecord;
            case PARSED_SCHEMAS -> features::validateAnotherSchema;
            case REMOTE_CACHE, REMOTE_INDEXES -> clients::readAnotherRemotePage;

            case GROUPS ->
                () -> groupCount += KafkaStateLoads.commit(kafka, groupCount, "m".repeat(1_000)) > 0 ? ROUND : 0;
            case PRODUCERS -> () -> producerCount += KafkaStateLoads.produce(kafka, producerCount, 1) > 0 ? ROUND : 0;
            case TRANSACTIONAL_IDS ->
                () -> transactionalIdCount +=
                        KafkaStateLoads.initTransactions(kafka, transactionalIdCount) > 0 ? ROUND : 0;
            case CONNECTIONS -> clients::openConnections;
            case PUBLISH_STREAMS -> () -> assertThat(clients.openPublishers()).isNotDone();
            case SUBSCRIBE_STREAMS -> clients::openSubscribers;

            case READING -> clients::leaseRecords;
            case QUEUED_REQUESTS -> clients::publishToStalledPartition;
            case OPEN_CALLS -> clients::openCalls;
            case KAFKA_REQUESTS -> clients::leaveKafkaRequestUnfinished;
            case PRODUCE_APPENDED, PRODUCE_WAITING -> clients::produceToStalledPartitions;
            case LOG_TAILS -> clients::appendToLogTails;
            // A read counts only until its consumer takes it, which no client can delay.
            case DISK_READS -> () -> {};
            // A write buffer is emptied within milliseconds, and a full pool refuses nothing.
            case WRITE_BUFFERS -> () -> {};
            case REST_BODIES -> clients::leaveRestBodyUnfinished;
            case REGISTRY_BODIES -> clients::leaveRegistryBodyUnfinished;
            case HTTP_RESPONSES -> clients::leaveHttpResponseUnread;

            case RESPONSES -> clients::leaveFetchUnread;
            case LARGE_FRAMES -> () -> clients.leaveGrpcRequestsUnfinished(8, 50_000);
            case ORDINARY_REQUESTS -> () -> clients.leaveGrpcRequestsUnfinished(8, 2_000_000);
            case LARGE_REQUESTS -> () -> clients.leaveGrpcRequestsUnfinished(4, 3_000_000);
            // Windows do not grow at this size of the heap. The part is never filled if that changes.
            case GROWN_WINDOWS -> () -> {};
            case KAFKA_FETCHES -> clients::leaveKafkaFetchUnread;
            case READ_CACHE -> clients::readAnotherLocalRange;
            case FETCHES_OF_BROKERS -> clients::leaveFetchesUnreadAsBroker;
            case RELAYED_RESPONSES -> clients::leaveRelayedFetchUnread;
            case UNVERIFIED_BROKERS -> clients::leaveGrpcRequestUnfinishedAsBroker;
        };
    }

    /** Groups, producers and transactional ids grow in turn until all are refused. Existing groups then take their reserve. */
    private void takeAllState() throws IOException {
        int before;
        do {
            before = groupCount + transactionalIdCount;
            grow(MemoryBudgetCategory.GROUPS).add();
            grow(MemoryBudgetCategory.PRODUCERS).add();
            grow(MemoryBudgetCategory.TRANSACTIONAL_IDS).add();
        } while (groupCount + transactionalIdCount > before);
        KafkaStateLoads.fill(first -> KafkaStateLoads.commit(kafka, first, "m".repeat(4_000)));
    }

    /** Returns the page of metrics in which state and requests are at their common limit, and all parts are filled. */
    private MemoryPlanUsage fillToCommonLimit() {
        AtomicReference<MemoryPlanUsage> last = new AtomicReference<>();
        Predicate<MemoryBudgetCategory> parts = part -> part != MemoryBudgetCategory.LOG_TAILS;
        Eventually.holds(FILL_MAX, () -> "the common limit is reached:\n" + last.get(), () -> {
            MemoryPlanUsage usage = usage();
            last.set(usage);
            // Waiting requests would take the room of any load that ends, so only half of what is missing is sent at
            // once.
            for (long missing = usage.bytesUntilCommonLimit(); missing > 0; missing -= 2 << 20) {
                clients.leaveKafkaRequestUnfinished();
            }
            return growUnfilled(usage, parts) && usage.bytesUntilCommonLimit() <= 0;
        });
        return last.get();
    }

    /** A point waits for the slow uploads, so they are turned off. Those that have begun keep their memory. */
    private void assertWritesRestorePoint() {
        cluster.admin().alterTopic("uploading", Map.of("remote.log.copy.disable", "true"), List.of());
        assertThat(cluster.admin().restores().takeRestorePoint(FILL_MAX).groupCount())
                .isGreaterThan(groupCount - ROUND);
    }

    private void assertServesAgain() throws IOException {
        Eventually.holds(FILL_MAX, () -> "the requests have ended:\n" + usage(), () -> {
            MemoryPlanUsage usage = usage();
            return usage.used(MemoryBudgetCategory.Kind.REQUESTS) - usage.used(MemoryBudgetCategory.LOG_TAILS) < 1 << 20
                    && usage.used(MemoryBudgetCategory.RESPONSES) == 0;
        });
        // The state still fills its share of the heap, so a new producer needs room as well.
        for (int group = 0; group < groupCount / 2; group++) {
            cluster.admin().groups().delete("group-" + group);
        }
        try (Producer producer = cluster.producer()) {
            producer.send(ProducerRecord.of("stalled", null, new byte[900_000])).join();
        }
        assertThat(KafkaStateLoads.commit(kafka, groupCount, ""))
                .as("new groups")
                .isEqualTo(ROUND * PARTITIONS);
    }

    private MemoryPlanUsage usage() {
        try {
            return MemoryPlanUsage.of(brokers.httpAddress(1));
        } catch (IOException unanswered) {
            throw new UncheckedIOException(unanswered);
        }
    }
}
