package io.lograft.broker.kafka.produce;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.lograft.broker.kafka.SampleRequests;
import io.lograft.broker.kafka.ServedBroker;
import io.lograft.broker.kafka.transaction.TransactionRejectionReporter;
import io.lograft.broker.validation.CompressionRules;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.broker.validation.TimestampRules;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.model.FlushMode;
import io.lograft.model.InternalTopic;
import io.lograft.model.TopicId;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** What producers are told about their records and about transactions, and what tools are told about producers. */
final class ProducersTest {
    private final ServedBroker broker = new ServedBroker();

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aRefusedBatchNamesItsRecordsAtFault() {
        broker.checkBy(ProduceRules.writable(1 << 16, CompressionRules.DEFAULTS, TimestampRules.DEFAULTS));
        long never = Long.MAX_VALUE / 2;
        PartitionProduceResponse refused = produce(BatchOptions.plain(Compression.NONE), 1_000, never, 1_000, never);

        assertThat(Errors.forCode(refused.errorCode())).isEqualTo(Errors.INVALID_TIMESTAMP);
        assertThat(refused.recordErrors().stream().map(record -> record.batchIndex()))
                .containsExactly(1, 3);
    }

    @Test
    void aPartitionDescribesEachProducerOnce() {
        produce(BatchOptions.idempotent(Compression.NONE, 7, (short) 2, 0), 1_000, 1_000);
        produce(BatchOptions.idempotent(Compression.NONE, 7, (short) 2, 2), 1_000);
        DescribeProducersRequestData request = new DescribeProducersRequestData()
                .setTopics(new DescribeProducersRequestData.TopicRequestCollection(
                        List.of(new DescribeProducersRequestData.TopicRequest()
                                .setName(ServedBroker.TOPIC)
                                .setPartitionIndexes(List.of(0, 0, 1, 9)))));

        var partitions = ((DescribeProducersResponseData) broker.ask(ApiKeys.DESCRIBE_PRODUCERS, request))
                .topics()
                .getFirst()
                .partitions();

        assertThat(partitions.stream().map(partition -> Errors.forCode(partition.errorCode())))
                .containsExactly(Errors.NONE, Errors.NONE, Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(partitions.getFirst().activeProducers()).singleElement().satisfies(producer -> {
            assertThat(producer.producerId()).isEqualTo(7);
            assertThat(producer.producerEpoch()).isEqualTo(2);
            assertThat(producer.lastSequence()).isEqualTo(2);
            assertThat(producer.currentTxnStartOffset()).isEqualTo(-1);
        });
    }

    @Test
    void aTransactionalProducerThatCannotBeServedGetsAFatalErrorWithTheCauseAndIsLoggedOnce() {
        broker.metadata()
                .apply(List.of(MetadataRecord.TopicRecord.neverRestored(
                        new TopicId(9, 9),
                        InternalTopic.TRANSACTIONS.topicName(),
                        1,
                        FlushMode.COMMIT,
                        new TreeMap<>(),
                        false)));
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Logger logger = (Logger) LoggerFactory.getLogger(TransactionRejectionReporter.class);
        logger.addAppender(lines);
        try {
            var old = findCoordinator(2, new FindCoordinatorRequestData().setKey("payments"));
            var newer = findCoordinator(6, new FindCoordinatorRequestData().setCoordinatorKeys(List.of("payments")))
                    .coordinators()
                    .getFirst();

            assertThat(Errors.forCode(old.errorCode())).isEqualTo(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
            assertThat(Errors.forCode(newer.errorCode())).isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED);
            assertThat(List.of(old.errorMessage(), newer.errorMessage()))
                    .allMatch(message -> message.contains("a user's topic is named"));
            assertThat(lines.list.stream().map(ILoggingEvent::getFormattedMessage))
                    .singleElement()
                    .asString()
                    .startsWith("client 'test' of User:");
        } finally {
            logger.detachAppender(lines);
        }
    }

    private FindCoordinatorResponseData findCoordinator(int version, FindCoordinatorRequestData request) {
        EmbeddedChannel client = broker.send(
                SampleRequests.frame(ApiKeys.FIND_COORDINATOR, (short) version, request.setKeyType((byte) 1)));
        return (FindCoordinatorResponseData) ServedBroker.answer(client, ApiKeys.FIND_COORDINATOR, (short) version);
    }

    private PartitionProduceResponse produce(BatchOptions options, long... timestampsMs) {
        BatchBuilder builder = new BatchBuilder(1 << 10);
        for (long timestampMs : timestampsMs) {
            builder.append(timestampMs, null, new byte[1]);
        }
        ProduceRequestData request =
                (ProduceRequestData) SampleRequests.of(ApiKeys.PRODUCE, ApiKeys.PRODUCE.latestVersion());
        request.topicData()
                .forEach(topic -> topic.setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                        .setRecords(MemoryRecords.readableRecords(ByteBuffer.wrap(builder.build(options)))))));
        return ((ProduceResponseData) broker.ask(ApiKeys.PRODUCE, request))
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .getFirst();
    }
}
