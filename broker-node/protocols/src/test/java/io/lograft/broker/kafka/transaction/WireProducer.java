package io.lograft.broker.kafka.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.kafka.SampleRequests;
import io.lograft.broker.kafka.ServedBroker;
import io.lograft.model.TopicId;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.TransactionMarker.Outcome;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** A transactional producer that writes to the first partition of a {@link ServedBroker}, request by request. */
final class WireProducer {
    static final String GROUP = "billing";

    /** The versions that clients send. Those of the adds are -1 in flow V2. */
    enum Versions {
        KAFKAJS(1, 1, 1, 1, 1, 7),
        LIBRDKAFKA(4, 0, 0, 3, 1, 10),
        JAVA_3_9(5, 3, 4, 4, 4, 11),
        JAVA_4(5, -1, -1, 5, 5, 13),
        JAVA_4_4(5, -1, -1, 6, 5, 13);

        final int init;
        final int addPartitions;
        final int addOffsets;
        final int commitOffsets;
        final int end;
        final int produce;

        Versions(int init, int addPartitions, int addOffsets, int commitOffsets, int end, int produce) {
            this.init = init;
            this.addPartitions = addPartitions;
            this.addOffsets = addOffsets;
            this.commitOffsets = commitOffsets;
            this.end = end;
            this.produce = produce;
        }
    }

    private final ServedBroker broker;
    private final Versions versions;
    final String id;
    EmbeddedChannel connection;
    long producerId;
    short epoch;
    private int sequence;

    WireProducer(ServedBroker broker, String id, Versions versions) {
        this.broker = broker;
        this.id = id;
        this.versions = versions;
        this.connection = broker.connect();
        InitProducerIdResponseData answer = broker.exchange(
                connection,
                versions.init,
                new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(60_000));
        assertThat(Errors.forCode(answer.errorCode())).isEqualTo(Errors.NONE);
        producerId = answer.producerId();
        epoch = answer.producerEpoch();
    }

    /** Writes one record, and adds its partition first if the flow needs that. */
    void write() {
        if (versions.addPartitions >= 0) {
            assertThat(add(0)).containsExactly(Errors.NONE);
        }
        assertThat(produce(id, BatchHeader.TRANSACTIONAL_ATTRIBUTE)).isEqualTo(Errors.NONE);
        sequence++;
    }

    List<Errors> add(Integer... partitions) {
        AddPartitionsToTxnRequestData request = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(id)
                .setV3AndBelowProducerId(producerId)
                .setV3AndBelowProducerEpoch(epoch);
        request.v3AndBelowTopics()
                .add(new AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic()
                        .setName(ServedBroker.TOPIC)
                        .setPartitions(List.of(partitions)));
        AddPartitionsToTxnResponseData answer = broker.exchange(connection, versions.addPartitions, request);
        return answer.resultsByTopicV3AndBelow().find(ServedBroker.TOPIC).resultsByPartition().stream()
                .map(result -> Errors.forCode(result.partitionErrorCode()))
                .toList();
    }

    /** Sends this producer's next batch, with these attributes, in a request that names this transactional id. */
    Errors produce(String transactionalId, int flags) {
        BatchBuilder builder = new BatchBuilder(1 << 10);
        builder.append(5_000, null, new byte[1]);
        byte[] batch = builder.build(BatchOptions.idempotent(Compression.NONE, producerId, epoch, sequence)
                .withFlags(flags));
        ProduceRequestData request = (ProduceRequestData) SampleRequests.of(ApiKeys.PRODUCE, (short) versions.produce);
        request.setAcks((short) -1)
                .setTransactionalId(transactionalId)
                .topicData()
                .forEach(topic -> topic.setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                        .setRecords(MemoryRecords.readableRecords(ByteBuffer.wrap(batch))))));
        ProduceResponseData answer = broker.exchange(connection, versions.produce, request);
        return Errors.forCode(answer.responses()
                .iterator()
                .next()
                .partitionResponses()
                .getFirst()
                .errorCode());
    }

    void commitOffset(long offset) {
        if (versions.addOffsets >= 0) {
            AddOffsetsToTxnResponseData added = broker.exchange(
                    connection,
                    versions.addOffsets,
                    new AddOffsetsToTxnRequestData()
                            .setTransactionalId(id)
                            .setProducerId(producerId)
                            .setProducerEpoch(epoch)
                            .setGroupId(GROUP));
            assertThat(Errors.forCode(added.errorCode())).isEqualTo(Errors.NONE);
        }
        TopicId topic = broker.metadata()
                .image()
                .topic(ServedBroker.TOPIC)
                .orElseThrow()
                .id();
        assertThat(commitOffset(ServedBroker.TOPIC, new Uuid(topic.high(), topic.low()), offset))
                .isEqualTo(Errors.NONE);
    }

    /** Sends the topic's name or its id, whichever the version has, and checks that the answer repeats it. */
    Errors commitOffset(String topic, Uuid topicId, long offset) {
        TxnOffsetCommitResponseData answer = broker.exchange(
                connection,
                versions.commitOffsets,
                new TxnOffsetCommitRequestData()
                        .setTransactionalId(id)
                        .setProducerId(producerId)
                        .setProducerEpoch(epoch)
                        .setGroupId(GROUP)
                        .setTopics(List.of(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
                                .setName(topic)
                                .setTopicId(topicId)
                                .setPartitions(List.of(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition()
                                        .setCommittedOffset(offset))))));
        TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic result =
                answer.topics().getFirst();
        assertThat(result.name().equals(topic) || result.topicId().equals(topicId))
                .isTrue();
        return Errors.forCode(result.partitions().getFirst().errorCode());
    }

    EndTxnRequestData ending(Outcome outcome) {
        return new EndTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(producerId)
                .setProducerEpoch(epoch)
                .setCommitted(outcome == Outcome.COMMIT);
    }

    Errors tryToEnd(Outcome outcome) {
        EndTxnResponseData answer = broker.exchange(connection, versions.end, ending(outcome));
        if (answer.producerId() >= 0) {
            producerId = answer.producerId();
            epoch = answer.producerEpoch();
            sequence = 0;
        }
        return Errors.forCode(answer.errorCode());
    }

    void end(Outcome outcome) {
        assertThat(tryToEnd(outcome)).isEqualTo(Errors.NONE);
    }
}
