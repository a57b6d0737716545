package io.lograft.broker.kafka.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.kafka.SampleRequests;
import io.lograft.broker.kafka.ServedBroker;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Idempotent producers that a partition has forgotten, or whose first batch it has not seen. */
final class UnknownProducerTest {
    private final ServedBroker broker = new ServedBroker();
    private final EmbeddedChannel client = broker.connect();

    @AfterEach
    void stop() {
        client.close();
        broker.close();
    }

    @Test
    void aForgottenProducerIsAcceptedOnItsRetry() {
        assertToBeSentAgain(batch(70));
        assertToBeSentAgain(batch(71));
        assertThat(send(batch(70))).isEqualTo(Errors.NONE);
        assertThat(send(batch(71))).isEqualTo(Errors.NONE);
        assertThat(send(batch(73))).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Test
    void aSecondBatchNeverOvertakesAFirstOneThatFailed() {
        byte[] damaged = batch(0);
        damaged[damaged.length - 1] ^= 1;
        for (int attempt = 0; attempt < 3; attempt++) {
            assertToBeSentAgain(damaged);
            assertToBeSentAgain(batch(1));
        }
        assertThat(send(batch(0))).isEqualTo(Errors.NONE);
        assertThat(send(batch(1))).isEqualTo(Errors.NONE);
    }

    @Test
    void aSequenceThatWrapsIsNoStepBack() {
        assertToBeSentAgain(batch(Integer.MAX_VALUE));
        assertToBeSentAgain(batch(3));
        assertThat(send(batch(Integer.MAX_VALUE))).isEqualTo(Errors.NONE);
    }

    private void assertToBeSentAgain(byte[] batch) {
        assertThat(send(batch).exception()).isInstanceOf(RetriableException.class);
    }

    private static byte[] batch(int sequence) {
        BatchBuilder builder = new BatchBuilder(1_000);
        builder.append(1_000, null, new byte[10]);
        return builder.build(BatchOptions.idempotent(Compression.NONE, 7, (short) 0, sequence));
    }

    private Errors send(byte[] batch) {
        ProduceRequestData request =
                (ProduceRequestData) SampleRequests.of(ApiKeys.PRODUCE, ApiKeys.PRODUCE.latestVersion());
        request.topicData()
                .forEach(topic -> topic.partitionData()
                        .getFirst()
                        .setRecords(MemoryRecords.readableRecords(ByteBuffer.wrap(batch))));
        ProduceResponseData answer = (ProduceResponseData) broker.ask(client, ApiKeys.PRODUCE, request);
        return Errors.forCode(answer.responses()
                .iterator()
                .next()
                .partitionResponses()
                .getFirst()
                .errorCode());
    }
}
