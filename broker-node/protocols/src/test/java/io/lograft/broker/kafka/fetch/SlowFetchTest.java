package io.lograft.broker.kafka.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.kafka.SampleRequests;
import io.lograft.broker.kafka.ServedBroker;
import io.lograft.broker.service.read.SlowSource;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Fetches of a partition with four records that cannot be read at once. */
final class SlowFetchTest {
    private static final short VERSION = ApiKeys.FETCH.latestVersion(false);

    private final SlowSource source = new SlowSource();
    private final ServedBroker broker = new ServedBroker(64 << 20, source);
    private final EmbeddedChannel client = broker.connect();

    @AfterEach
    void stop() {
        client.close();
        broker.close();
    }

    @Test
    void aWaitingFetchIsAnsweredWhenItsBatchesArrive() {
        fetch(60_000);
        assertThat(client.outboundMessages()).isEmpty();
        assertThat(source.preparations()).isEqualTo(1);

        source.arrive();
        assertThat(answer().records().sizeInBytes()).isEqualTo(2 * FuzzedBroker.batch().length);
    }

    @Test
    void aFetchWithoutTimeGetsTheBoundsAndTheNextOneTheRecords() {
        fetch(0);
        FetchResponseData.PartitionData first = answer();
        assertThat(first.errorCode()).isZero();
        assertThat(first.highWatermark()).isEqualTo(4);
        assertThat(first.records().sizeInBytes()).isZero();

        source.arrive();
        fetch(0);
        assertThat(answer().records().sizeInBytes()).isEqualTo(2 * FuzzedBroker.batch().length);
    }

    @Test
    void aFailingStoreYieldsNeitherRecordsNorAnErrorSoThatTheClientNeitherSpinsNorRejoins() {
        fetch(60_000);
        source.fail("the bucket is gone");
        broker.settle(client);
        assertThat(client.outboundMessages()).isEmpty();

        // A request of another kind ends the wait.
        broker.send(client, SampleRequests.frame(ApiKeys.API_VERSIONS, (short) 0, new ApiVersionsRequestData()));
        FetchResponseData.PartitionData answer = answer();
        assertThat(answer.errorCode()).isZero();
        assertThat(answer.highWatermark()).isEqualTo(4);
        assertThat(answer.records().sizeInBytes()).isZero();
    }

    @Test
    void aLostObjectIsAnErrorAtTheEndOfTheWait() {
        fetch(60_000);
        source.lose();
        broker.settle(client);
        assertThat(client.outboundMessages()).isEmpty();

        broker.send(client, SampleRequests.frame(ApiKeys.API_VERSIONS, (short) 0, new ApiVersionsRequestData()));

        assertThat(answer().errorCode()).isEqualTo(Errors.UNKNOWN_SERVER_ERROR.code());
    }

    private void fetch(int waitMs) {
        FetchRequestData.FetchTopic topic = new FetchRequestData.FetchTopic()
                .setTopicId(new Uuid(7, 7))
                .setPartitions(List.of(new FetchRequestData.FetchPartition().setPartitionMaxBytes(1 << 20)));
        FetchRequestData request =
                new FetchRequestData().setMaxWaitMs(waitMs).setMinBytes(1).setTopics(List.of(topic));
        broker.send(client, SampleRequests.frame(ApiKeys.FETCH, VERSION, request));
    }

    private FetchResponseData.PartitionData answer() {
        broker.settle(client);
        FetchResponseData response = (FetchResponseData) ServedBroker.answer(client, ApiKeys.FETCH, VERSION);
        return response.responses().getFirst().partitions().getFirst();
    }
}
