package io.lograft.broker.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lograft.broker.cluster.TopicWriteRules;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishOneRequest;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RestRecordCheckTest {
    @Test
    void aRecordThatHasPassedLetsNoFaultyOneThrough() {
        long nowMs = 1_000_000;
        RestRecordCheck check = new RestRecordCheck(
                new TopicWriteRules(1, Optional.empty(), ProduceRules.of(1_000).requiringKeys(), 60_000, false), nowMs);
        NewRecord good = NewRecord.newBuilder()
                .setKey(ByteString.copyFromUtf8("k"))
                .setDeliverAtMs(nowMs + 1)
                .build();

        for (NewRecord.Builder faulty : List.of(
                good.toBuilder().clearKey(),
                good.toBuilder().setValue(ByteString.copyFrom(new byte[1_000])),
                good.toBuilder().setTimestampMs(1),
                good.toBuilder().setDeliverAtMs(2 * nowMs))) {
            assertThat(check.fault(
                            PublishOneRequest.newBuilder().setRecord(good).build()))
                    .isEmpty();
            assertThat(check.fault(
                            PublishOneRequest.newBuilder().setRecord(faulty).build()))
                    .isPresent();
        }
    }
}
