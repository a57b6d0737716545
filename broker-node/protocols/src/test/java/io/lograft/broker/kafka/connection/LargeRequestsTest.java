package io.lograft.broker.kafka.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.kafka.SampleRequests;
import io.lograft.broker.kafka.ServedBroker;
import io.lograft.broker.kafka.produce.ProduceHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.Collections;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that would take far more memory than their frames. */
final class LargeRequestsTest {
    private final ServedBroker broker = new ServedBroker();

    @AfterEach
    void stop() {
        broker.close();
    }

    /** The two versions write the length of a list in different ways. */
    @ParameterizedTest
    @ValueSource(shorts = {1, 12})
    void listsHaveALimit(short version) {
        assertThat(isServed(version, BoundedKafkaRequestReader.ITEMS_MAX)).isTrue();
        assertThat(isServed(version, BoundedKafkaRequestReader.ITEMS_MAX + 1)).isFalse();
    }

    @Test
    void aTopicIsDescribedOnceHoweverOftenItIsNamed() {
        MetadataResponseData answer = (MetadataResponseData) broker.ask(ApiKeys.METADATA, naming(1_000));
        assertThat(answer.topics()).hasSize(1);
    }

    private boolean isServed(short version, int items) {
        EmbeddedChannel client = broker.send(SampleRequests.frame(ApiKeys.METADATA, version, naming(items)));
        return client.finishAndReleaseAll();
    }

    private static MetadataRequestData naming(int times) {
        return new MetadataRequestData()
                .setTopics(Collections.nCopies(times, new MetadataRequestTopic().setName(ServedBroker.TOPIC)));
    }

    @Test
    void aSmallBatchDoesNotKeepItsFrameInMemory() {
        ByteBuffer frame = ByteBuffer.allocate(1_000).put(900, (byte) 7);
        assertThat(ProduceHandler.copyIfSmall(frame.slice(900, 3), 1_000).array())
                .containsExactly(7, 0, 0);
        assertThat(ProduceHandler.copyIfSmall(frame.slice(50, 850), 1_000).array())
                .isSameAs(frame.array());
    }
}
