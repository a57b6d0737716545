package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TopicDescription;
import io.lograft.client.queue.NewQueue;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.RawCalls;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.proto.v1.ReceiveOneRequest;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.RecordHeader;
import io.lograft.wire.WireBytes;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Gives the features of broker 1 more work than their memory holds. The work stays, because compaction and uploads are
 * throttled, the queue's records are delayed, and the mirror's follower is paused.
 */
final class FeatureMemoryLoads {
    private static final int UPLOADING_PARTITIONS = 6;
    private static final int MIRRORED_PARTITIONS = 48;
    private static final int SCHEMA_FIELDS = 2_500;

    private final ClusterProcesses brokers;
    private final Lograft cluster;
    private final RawCalls calls;
    private int schemaCount;

    FeatureMemoryLoads(ClusterProcesses brokers, Lograft cluster, RawCalls calls) {
        this.brokers = brokers;
        this.cluster = cluster;
        this.calls = calls;
    }

    /** Creates a topic whose only replicas are on the brokers that run now. */
    ByteString createTopic(NewTopic topic) {
        return WireBytes.topicId(
                cluster.admin().createTopic(topic.withReplication(1)).id());
    }

    static byte[] batch(int recordCount, int valueBytes, Compression codec, RecordHeader... headers) {
        BatchBuilder batch = new BatchBuilder(16 << 20);
        long nowMs = System.currentTimeMillis();
        for (int i = 0; i < recordCount; i++) {
            batch.append(nowMs, new byte[1], new byte[valueBytes], List.of(headers));
        }
        return batch.build(BatchOptions.plain(codec));
    }

    void append(ByteString topic, int partition, byte[] batch, int times) {
        for (int i = 0; i < times; i++) {
            assertThat(calls.produce(topic, partition, batch).getFailure().getMessage())
                    .isEmpty();
        }
    }

    /** The map has a slot for each offset that is not compacted yet. */
    void startCompaction() {
        append(createTopic(NewTopic.of("compacted")), 0, batch(50_000, 0, Compression.NONE), 13);
        cluster.admin().alterTopic("compacted", Map.of("cleanup.policy", "compact", "segment.ms", "1000"), List.of());
    }

    void createDelayedQueue() {
        byte[] tomorrow = Long.toString(System.currentTimeMillis() + 86_400_000).getBytes(StandardCharsets.UTF_8);
        byte[] batch = batch(5_000, 0, Compression.NONE, new RecordHeader("lograft-deliver-at", tomorrow));
        append(createTopic(NewTopic.of("delayed")), 0, batch, 24);
        cluster.queues()
                .create(NewQueue.of("delayed", "delayed")
                        .withSetting("share.auto.offset.reset", "earliest")
                        .withSetting("share.delay.enable", "true"));
    }

    void askForDelayedRecord() {
        var request = ReceiveOneRequest.newBuilder().setQueue("delayed").setMaxWaitMs(500);
        assertThat(LogServiceGrpc.newBlockingStub(calls.channel())
                        .receiveOne(request.build())
                        .hasRecord())
                .isFalse();
    }

    void createValidatedTopic() {
        createTopic(NewTopic.of("validated").withConfig("value.schema.validation", "payload"));
        askRegistry("PUT", "/config", "{\"compatibility\":\"NONE\"}");
        registerSchema();
    }

    /** Registers another large schema, and writes a record of it. */
    void validateAnotherSchema() {
        byte[] value = ByteBuffer.allocate(5 + SCHEMA_FIELDS)
                .put((byte) 0)
                .putInt(registerSchema())
                .array();
        var request = PublishOneRequest.newBuilder().setTopic("validated");
        request.getRecordBuilder().setValue(ByteString.copyFrom(value));
        var unused = LogServiceGrpc.newBlockingStub(calls.channel()).publishOne(request.build());
    }

    private int registerSchema() {
        schemaCount++;
        String schema = IntStream.range(0, SCHEMA_FIELDS)
                .mapToObj(field ->
                        "{'name':'field_%d_of_version_%d','type':'int','default':0}".formatted(field, schemaCount))
                .collect(Collectors.joining(",", "{'type':'record','name':'Wide','fields':[", "]}"));
        String body = "{\"schema\":\"" + schema.replace("'", "\\\"") + "\"}";
        assertThat(askRegistry("POST", "/subjects/validated-value/versions", body))
                .contains("\"id\":" + schemaCount);
        return schemaCount;
    }

    private String askRegistry(String method, String path, String body) {
        var request = HttpRequest.newBuilder(URI.create("http://" + brokers.registryAddress(1) + path))
                .header("Content-Type", "application/vnd.schemaregistry.v1+json")
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                    .join()
                    .body();
        }
    }

    void createOldTieredTopic() {
        ByteString topic = createTopic(tiered("old").withConfig("local.retention.ms", "1000"));
        append(
                topic,
                0,
                batch(InflatedTieredPartition.PAGES * InflatedTieredPartition.PAGE_ENTRIES, 0, Compression.ZSTD),
                1);
    }

    void inflateOldTieredTopic(Path bucket) throws IOException, ObjectStoreException {
        Eventually.holds(
                Operator.WAIT,
                "the old records are only in the bucket",
                () -> cluster.admin()
                                .describeTopic("old")
                                .partitions()
                                .getFirst()
                                .log()
                                .flatMap(TopicDescription.Log::remote)
                                .orElseThrow()
                                .localStart()
                        > 0);
        PartitionId partition =
                new PartitionId(cluster.admin().describeTopic("old").id(), 0);
        new InflatedTieredPartition(
                        bucket,
                        RemoteObjectKeys.ofPartition(
                                cluster.admin().describeCluster().clusterId(), partition))
                .write();
    }

    void startUploads() {
        ByteString topic = createTopic(NewTopic.of("uploading").withPartitions(UPLOADING_PARTITIONS));
        for (int partition = 0; partition < UPLOADING_PARTITIONS; partition++) {
            append(topic, partition, batch(1, 500_000, Compression.NONE), 9);
        }
        cluster.admin().alterTopic("uploading", tiered("uploading").configs(), List.of());
    }

    private static NewTopic tiered(String name) {
        return NewTopic.of(name)
                .withConfig("remote.storage.enable", "true")
                .withConfig("remote.upload.interval.ms", "1000");
    }

    /** Needs both brokers, so that the copy has a follower. */
    void createMirror(ClusterProcesses source, Lograft atSource) {
        atSource.admin().createTopic(NewTopic.of("mirrored").withPartitions(MIRRORED_PARTITIONS));
        new Operator(brokers).runs("mirror create east --topic mirrored --from " + source.kafkaAddress(1));
        Eventually.holds(
                Operator.WAIT,
                "the copy has two replicas",
                () -> cluster.admin().describeTopic("mirrored").partitions().stream()
                        .allMatch(partition -> partition.isr().size() == 2));
    }

    /**
     * Writes to these partitions of the source. A copy whose append has timed out waits for its follower, and then the next
     * partitions get the memory.
     */
    void writeAtSource(Lograft atSource, List<Integer> partitions) {
        try (Producer producer = atSource.producer()) {
            partitions.stream()
                    .flatMap(partition -> Stream.of(partition, partition))
                    .sorted()
                    .map(partition -> producer.send(
                            ProducerRecord.of("mirrored", new byte[900_000]).withPartition(partition)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }
}
