package io.lograft.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.ProduceBatch;
import io.lograft.proto.v1.ProduceRequest;
import io.lograft.proto.v1.ProduceServiceGrpc;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** What clients that never retry get from a broker that is starting, and from a partition that is new. */
@Tag("kafka")
@Tag("long")
class FirstUseTest {
    private static final Duration WAIT = Duration.ofMinutes(2);
    private static final int ROUNDS = 12;

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3).withKafka();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final Map<Integer, ManagedChannel> channels = new HashMap<>();

    @AfterEach
    void disconnect() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }

    @Test
    void aStartingBrokerIsPassedOverLikeAStoppedOne() throws Exception {
        ClusterProcesses healthy = new ClusterProcesses(1);
        try {
            healthy.start(directory.resolve("healthy"));
            brokers.startSome(List.of(), directory.resolve("starting"));
            brokers.launch(List.of(1));
            Eventually.holds(WAIT, "the lone voter serves gRPC", () -> {
                try (Lograft alone = Lograft.connect(brokers.address(1))) {
                    return alone.admin().describeCluster().brokers().isEmpty();
                }
            });

            assertThatThrownBy(() -> connect(1).close()).isInstanceOf(ConnectException.class);
            String both = brokers.address(1) + "," + healthy.bootstrap();
            try (Lograft cluster = Lograft.connect(both)) {
                assertThat(cluster.admin().describeCluster().brokers()).hasSize(1);
            }
            try (Lograft cluster = Lograft.connect(both)) {
                assertThat(cluster.admin().createTopic(NewTopic.of("orders")).name())
                        .isEqualTo("orders");
            }
        } finally {
            healthy.end();
        }
    }

    @Test
    void aTopicCreatedAtOneBrokerCanBeUsedAtOnceAtAnother() throws Exception {
        brokers.start(directory);
        try (Lograft cluster = Lograft.connect(brokers.address(1));
                Admin admin = Admin.create(Map.of("bootstrap.servers", brokers.kafkaAddress(1)))) {
            Eventually.holds(
                    WAIT,
                    "all brokers have told their addresses",
                    () -> admin.describeCluster().nodes().get().size() == 3);
            for (int round = 0; round < ROUNDS; round++) {
                String topic = "first-" + round;
                int asked = 1 + round % 3;
                cluster.admin().createTopic(NewTopic.of(topic).withPartitions(1).withReplication(3));
                int leader = round % 2 == 0 ? writeByKafka(asked, topic, 0) : writeByGrpc(asked, topic, 0);

                admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2)))
                        .all()
                        .get();
                if (round % 2 == 0) {
                    writeByGrpc(asked, topic, 1);
                } else {
                    writeByKafka(asked, topic, 1);
                }

                int next = 1 + leader % 3;
                TopicPartition first = new TopicPartition(topic, 0);
                admin.alterPartitionReassignments(Map.of(
                                first, Optional.of(new NewPartitionReassignment(List.of(next, 1 + next % 3, leader)))))
                        .all()
                        .get();
                admin.electLeaders(ElectionType.PREFERRED, Set.of(first))
                        .partitions()
                        .get();
                assertThat(writeByKafka(asked, topic, 0)).isEqualTo(next);
            }
        }
    }

    /** Asks a broker for the leader, writes there, and returns the leader. */
    private int writeByKafka(int asked, String topic, int partition) throws IOException {
        int leader = describe(asked, topic).partitions().get(partition).leaderId();
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setIndex(partition)
                                .setRecords(batch()))));
        var answer = ((ProduceResponseData) ask(leader, request))
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .getFirst();
        assertThat(Errors.forCode(answer.errorCode())).as(answer.errorMessage()).isEqualTo(Errors.NONE);
        return leader;
    }

    /** Queries a broker for the partition's leader, produces to that leader over gRPC, and returns the leader's id. */
    private int writeByGrpc(int asked, String topic, int partition) throws Exception {
        MetadataResponseData.MetadataResponseTopic described = describe(asked, topic);
        int leader = described.partitions().get(partition).leaderId();
        TopicId id = new TopicId(
                described.topicId().getMostSignificantBits(),
                described.topicId().getLeastSignificantBits());
        var call = ProduceServiceGrpc.newBlockingV2Stub(channelTo(leader))
                .withDeadlineAfter(WAIT)
                .produce();
        call.write(ProduceRequest.newBuilder()
                .addBatches(ProduceBatch.newBuilder()
                        .setTopicId(ByteString.copyFrom(id.toBytes()))
                        .setPartition(partition)
                        .setCurrentLeaderEpoch(-1)
                        .setRecords(ByteString.copyFrom(batch().buffer())))
                .build());
        call.halfClose();
        assertThat(call.read().getResults(0).getFailure().getMessage()).isEmpty();
        return leader;
    }

    private ManagedChannel channelTo(int broker) {
        return channels.computeIfAbsent(
                broker,
                id -> Grpc.newChannelBuilder(brokers.address(id), InsecureChannelCredentials.create())
                        .build());
    }

    private static MemoryRecords batch() {
        return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(System.currentTimeMillis(), new byte[1]));
    }

    private MetadataResponseData.MetadataResponseTopic describe(int broker, String topic) throws IOException {
        MetadataRequestData request = new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(topic)));
        var described = ((MetadataResponseData) ask(broker, request)).topics().find(topic);
        assertThat(Errors.forCode(described.errorCode())).isEqualTo(Errors.NONE);
        return described;
    }

    private ApiMessage ask(int broker, ApiMessage request) throws IOException {
        short version = 12;
        RequestHeader header = new RequestHeader(ApiKeys.forId(request.apiKey()), version, "first-use", 1);
        ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), request, version);
        try (Socket socket = connect(broker)) {
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                            .putInt(bytes.remaining())
                            .put(bytes)
                            .array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header)
                    .data();
        }
    }

    private Socket connect(int broker) throws IOException {
        URI address = URI.create("kafka://" + brokers.kafkaAddress(broker));
        Socket socket = new Socket(address.getHost(), address.getPort());
        socket.setSoTimeout((int) WAIT.toMillis());
        return socket;
    }
}
