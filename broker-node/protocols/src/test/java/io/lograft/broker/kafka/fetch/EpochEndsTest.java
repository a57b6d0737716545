package io.lograft.broker.kafka.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.kafka.SampleRequests;
import io.lograft.broker.kafka.ServedBroker;
import java.util.List;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Answers that depend on leader epochs: two batches of an earlier one and one of the present one, two records each. */
final class EpochEndsTest {
    private static final int LEADER = FuzzedBroker.LEADER_EPOCH;

    private final ServedBroker broker = new ServedBroker();

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void eachLeadershipEndsWhereTheNextOneWrote() {
        broker.ask(ApiKeys.PRODUCE, SampleRequests.of(ApiKeys.PRODUCE, ApiKeys.PRODUCE.latestVersion()));
        assertThat(endOf(FuzzedBroker.LEADER_EPOCH - 2).endOffset())
                .as("no record is left")
                .isZero();
        assertThat(endOf(FuzzedBroker.LEADER_EPOCH - 1).endOffset()).isEqualTo(4);
        assertThat(endOf(FuzzedBroker.LEADER_EPOCH).endOffset()).isEqualTo(6);
    }

    /** Consumers ask so after their topic was created again, and would ask for ever after an error. */
    @Test
    void anEpochThatThePartitionHasNotReachedHasNoEnd() {
        for (int epoch : new int[] {LEADER + 1, -1}) {
            EpochEndOffset end = endOf(epoch);
            assertThat(end.errorCode()).isZero();
            assertThat(end.leaderEpoch()).isEqualTo(-1);
            assertThat(end.endOffset()).isEqualTo(-1);
        }
    }

    @Test
    void theEpochOfTheLeaderEndsWithTheLogThoughItHasNoRecords() {
        assertThat(endOf(LEADER).leaderEpoch()).isEqualTo(LEADER);
        assertThat(endOf(LEADER).endOffset()).isEqualTo(4);
    }

    /** librdkafka commits a position only if its epoch is not below that of the last commit. */
    @ParameterizedTest(name = "time {0}: offset {1} of epoch {2}")
    @CsvSource({"-2, 0, 2", "-4, 0, 2", "1500, 1, 2", "-3, 1, 2", "-1, 4, 3", "2001, -1, -1", "-5, -1, -1", "-6, -1, -1"
    })
    void anOffsetComesWithTheEpochOfItsRecord(long time, long offset, int epoch) {
        ListOffsetsRequestData request = new ListOffsetsRequestData()
                .setTopics(List.of(new ListOffsetsTopic()
                        .setName(ServedBroker.TOPIC)
                        .setPartitions(List.of(new ListOffsetsPartition().setTimestamp(time)))));
        var found = ((ListOffsetsResponseData) broker.ask(ApiKeys.LIST_OFFSETS, request))
                .topics()
                .getFirst()
                .partitions()
                .getFirst();

        assertThat(found.errorCode()).isZero();
        assertThat(found.offset()).isEqualTo(offset);
        assertThat(found.leaderEpoch()).isEqualTo(epoch);
    }

    @ParameterizedTest(name = "offset {0} after epoch {1}")
    @CsvSource({"2, 2", "2, 3", "4, 2", "4, 3", "0, 1"})
    void aFetchWithinItsLastEpochGetsRecords(long offset, int lastEpoch) {
        PartitionData answer = fetchAfterAWrite(offset, lastEpoch);

        assertThat(answer.errorCode()).isZero();
        assertThat(answer.divergingEpoch().epoch()).isEqualTo(-1);
        assertThat(answer.records().sizeInBytes()).isPositive();
    }

    @ParameterizedTest(name = "offset {0} after epoch {1}: it ends at {2}")
    @CsvSource({"6, 2, 4", "9, 2, 4", "9, 3, 6", "2, 1, 0"})
    void aFetchBeyondItsLastEpochGetsTheDivergingEpochAtOnce(long offset, int lastEpoch, long end) {
        PartitionData answer = fetchAfterAWrite(offset, lastEpoch);

        assertThat(answer.errorCode()).isZero();
        assertThat(answer.divergingEpoch().epoch()).isEqualTo(lastEpoch);
        assertThat(answer.divergingEpoch().endOffset()).isEqualTo(end);
        assertThat(answer.records().sizeInBytes()).isZero();
        assertThat(answer.highWatermark()).isEqualTo(6);
    }

    @Test
    void aFetchAfterAnEpochOfADeletedTopicIsOutOfRange() {
        assertThat(Errors.forCode(fetchAfterAWrite(2, LEADER + 5).errorCode())).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
    }

    private PartitionData fetchAfterAWrite(long offset, int lastEpoch) {
        broker.ask(ApiKeys.PRODUCE, SampleRequests.of(ApiKeys.PRODUCE, ApiKeys.PRODUCE.latestVersion()));
        FetchRequestData request = (FetchRequestData) SampleRequests.of(ApiKeys.FETCH, ApiKeys.FETCH.latestVersion());
        request.setMaxWaitMs(60_000)
                .topics()
                .getFirst()
                .setPartitions(List.of(new FetchPartition()
                        .setFetchOffset(offset)
                        .setLastFetchedEpoch(lastEpoch)
                        .setPartitionMaxBytes(1 << 20)));
        return ((FetchResponseData) broker.ask(ApiKeys.FETCH, request))
                .responses()
                .getFirst()
                .partitions()
                .getFirst();
    }

    private EpochEndOffset endOf(int leaderEpoch) {
        OffsetForLeaderEpochRequestData request = new OffsetForLeaderEpochRequestData();
        OffsetForLeaderTopic topic = new OffsetForLeaderTopic().setTopic(ServedBroker.TOPIC);
        topic.partitions()
                .add(new OffsetForLeaderPartition().setCurrentLeaderEpoch(-1).setLeaderEpoch(leaderEpoch));
        request.topics().add(topic);
        OffsetForLeaderEpochResponseData response =
                (OffsetForLeaderEpochResponseData) broker.ask(ApiKeys.OFFSET_FOR_LEADER_EPOCH, request);
        return response.topics().find(ServedBroker.TOPIC).partitions().getFirst();
    }
}
