package io.lograft.broker.mirror.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.broker.fuzz.FuzzedState;
import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.mirror.MirrorFetchResult;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.SourceClusterMetadata;
import io.lograft.broker.remote.TieredBroker;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.service.read.FetchBatchSource;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.model.FlushMode;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.VerifyMirrorRequest;
import io.lograft.proto.v1.VerifyMirrorResponse;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A comparison with a source that has the same three records, and must download them before it can send them. */
final class MirrorPartitionVerifierTest {
    private static final TopicId AT_SOURCE = new TopicId(7, 7);
    private static final TopicDefaults DEFAULTS = new TopicDefaults(1, 1, 1, FlushMode.COMMIT);

    private final TieredBroker broker = new TieredBroker();
    private long downloadMs;

    @Test
    void anEmptyAnswerOfATieredSourceIsNoDifference() {
        downloadMs = 2_000;

        VerifyMirrorResponse found = verify();

        assertThat(found.getDifference()).isEmpty();
        assertThat(found.getEqualRecords()).isEqualTo(3);
    }

    @Test
    void aSourceThatNeverSendsItsRecordsIsAnError() {
        downloadMs = Long.MAX_VALUE;

        assertThatThrownBy(this::verify).hasMessageContaining("the source sends no records of");
    }

    private VerifyMirrorResponse verify() {
        broker.write(3);
        FuzzedMetadata metadata = new FuzzedMetadata();
        LocalReplicaRegistry partitions = new LocalReplicaRegistry();
        partitions.add(broker.replica());
        MirrorContext context = new MirrorContext(
                address -> source(),
                new MirrorTargetMetadataClient(new FuzzedState(metadata), metadata::submit),
                new MirrorTargetLogs(partitions, () -> FetchBatchSource.LOCAL),
                null,
                null,
                new MirrorContext.Settings(
                        new ConfiguredTopicDefaults(DEFAULTS, true),
                        Map.of(),
                        Duration.ZERO,
                        Duration.ZERO,
                        Duration.ZERO,
                        Duration.ofDays(7),
                        0,
                        BrokerSettings.DEFAULTS),
                broker,
                new Random(1)::nextLong);
        context.metadata()
                .change(new MirrorChange.Define(new Mirror(
                        "old",
                        new Mirror.Source("source:9092", "", "source-id", ""),
                        new Mirror.Selection(List.of(), List.of(), List.of()),
                        0,
                        false,
                        Mirror.State.RUNNING)))
                .join();
        TopicId id = TieredBroker.ORDERS.topic();
        context.metadata()
                .change(new MirrorChange.LinkNew(
                        TopicLink.of(id, "old", new TopicLink.Origin(AT_SOURCE, List.of("source-id"))),
                        new MetadataCommand.CreateTopic(
                                id, "orders", 1, 0, new TreeMap<>(), DEFAULTS, 1, false, false, false)))
                .join();
        VerifyMirrorRequest request = VerifyMirrorRequest.newBuilder()
                .setName("old")
                .setTopic("orders")
                .build();
        return new MirrorPartitionVerifier(context, request).run();
    }

    private SourceClusterClient source() {
        SourceClusterMetadata.Topic topic = new SourceClusterMetadata.Topic(
                "orders", AT_SOURCE, false, List.of(new SourceClusterMetadata.Leader(1, 0)));
        SourceClusterMetadata view =
                new SourceClusterMetadata("source-id", List.of(1), new TreeMap<>(Map.of("orders", topic)), Map.of());
        return (SourceClusterClient) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {SourceClusterClient.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "view" -> CompletableFuture.completedFuture(view);
                    case "fetch" -> CompletableFuture.completedFuture(Map.of(new TopicPartition("orders", 0), fetch()));
                    case "await" -> ((CompletableFuture<?>) arguments[0]).join();
                    case "close" -> null;
                    default -> throw new AssertionError(method.getName());
                });
    }

    private MirrorFetchResult fetch() throws IOException {
        broker.pass(500);
        ByteBuffer bytes = ByteBuffer.allocate(1024);
        if (broker.nowMs() >= downloadMs) {
            ((LogReadResult.Batches) broker.replica().read(0, bytes.capacity(), 3))
                    .slices()
                    .forEach(slice -> bytes.put(slice.duplicate()));
        }
        return new MirrorFetchResult.Records(bytes.flip(), List.of(), 0, 3, 3);
    }
}
