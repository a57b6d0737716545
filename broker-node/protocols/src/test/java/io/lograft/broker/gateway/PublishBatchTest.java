package io.lograft.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.Tenant;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishBatchRequest;
import io.lograft.proto.v1.PublishBatchResponse;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.record.NamedProducerId;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.RemoteError;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class PublishBatchTest {
    private final FakeCall<PublishBatchResponse> call = new FakeCall<>();
    private final FakeWriter writer = new FakeWriter();
    private final SimpleApiRequestMemory memory =
            new SimpleApiRequestMemory(BrokerResourcePools.ofThisProcess(), Tenant.at("here"));
    private final SimpleApiPublishSession<PublishBatchRequest, PublishBatchResponse> session =
            new SimpleApiPublishSession<>(
                    PublishMessageAdapter.BATCH,
                    call,
                    name -> writer,
                    PublishBatchTest::refusal,
                    new SimpleApiPublishSession.Limits(4, 1_000),
                    memory);
    private final Thread thread = Thread.ofVirtual().start(session::run);

    @AfterEach
    void theThreadEnds() throws InterruptedException {
        session.stop();
        assertThat(thread.join(Duration.ofSeconds(10))).isTrue();
    }

    @Test
    void aBadRecordIsNamedAndTheOthersKeepTheirSequences() throws InterruptedException {
        PublishBatchRequest.Builder batch = named(3, 10).setCorrelationId(7);
        batch.getRecordsBuilder(1).setPartition(-1);
        session.onNext(batch.build());
        FakeWriter.Write first = writer.next();
        FakeWriter.Write third = writer.next();
        assertThat(List.of(first.sequence(), third.sequence())).containsExactly(10L, 12L);

        acknowledge(third, 21);
        assertThat(call.sent).isEmpty();
        acknowledge(first, 20);

        PublishBatchResponse response = call.sent.remove();
        assertThat(response.getCorrelationId()).isEqualTo(7);
        assertThat(response.getFailedCount()).isEqualTo(1);
        assertThat(response.getResultsList())
                .extracting(result -> result.getCorrelationId() + ": "
                        + (result.hasFailure() ? result.getFailure().getMessage() : result.getOffset()))
                .containsExactly("0: 20", "1: partition -1 is negative", "2: 21");
    }

    private static Optional<Failure> refusal(String topic) {
        return Optional.of(new Failure(ErrorCode.TOPIC_AUTHORIZATION_FAILED, "may not write " + topic))
                .filter(why -> topic.equals("wages"));
    }

    @Test
    void aRecordForAForbiddenTopicFailsAlone() throws InterruptedException {
        PublishBatchRequest.Builder batch = named(2, 10);
        batch.getRecordsBuilder(0).setTopic("wages");
        session.onNext(batch.build());
        FakeWriter.Write second = writer.next();
        acknowledge(second, 20);

        assertThat(second.sequence()).isEqualTo(11);
        assertThat(call.sent.remove().getResultsList())
                .extracting(result -> result.getFailure().getMessage())
                .containsExactly("may not write wages", "");
    }

    @Test
    void aBatchPastTheLimitEndsTheStream() {
        session.onNext(batch(PublishSequenceValidator.BATCH_RECORDS_MAX + 1).build());

        assertThat(end().message()).isEqualTo("a batch has 1001 records, at most 1000 are allowed");
    }

    @Test
    void aBatchThatFindsNoMemoryEndsTheStream() {
        BrokerResourcePools budgets = BrokerResourcePools.ofThisProcess();
        Tenant tenant = Tenant.at("full");
        FakeCall<PublishBatchResponse> refused = new FakeCall<>();
        PublishBatchRequest tiny =
                batch(PublishSequenceValidator.BATCH_RECORDS_MAX).build();
        try (SimpleApiRequestMemory others = new SimpleApiRequestMemory(budgets, tenant);
                SimpleApiRequestMemory own = new SimpleApiRequestMemory(budgets, tenant)) {
            // There is room for the batch's bytes, but not for its objects.
            assertThat(others.tryTake(budgets.queuedRequests().shareMax() - 2L * tiny.getSerializedSize()))
                    .isTrue();
            new SimpleApiPublishSession<>(
                            PublishMessageAdapter.BATCH,
                            refused,
                            name -> writer,
                            PublishBatchTest::refusal,
                            new SimpleApiPublishSession.Limits(4, 1_000),
                            own)
                    .onNext(tiny);
        }

        assertThat(end(refused).code()).isEqualTo(ErrorCode.BUSY);
    }

    @Test
    void theRecordsOfBatchesCountUntilTheirResponseIsRead() throws InterruptedException {
        call.ready(false);
        session.onNext(batch(3).build());
        session.onNext(batch(0).build());
        for (int i = 0; i < 3; i++) {
            acknowledge(writer.next(), i);
        }
        assertThat(call.requested()).isEqualTo(2);

        call.ready(true);
        assertThat(call.sent).extracting(PublishBatchResponse::getResultsCount).containsExactly(3, 0);
        assertThat(call.requested()).isEqualTo(3);
    }

    @Test
    void theLastSequenceOfABatchCounts() {
        PublishSequenceValidator order = new PublishSequenceValidator();

        assertThat(order.next(named(3, 1).build())).isNull();
        assertThat(order.next(named(1, 3).build()).message()).contains("sequence 3 after 3");
        assertThat(order.next(named(2, NamedProducerId.SEQUENCE_MAX).build()).message())
                .contains("is not in 1..");
        assertThat(order.next(named(2, Long.MAX_VALUE).build()).message()).contains("is not in 1..");
    }

    private static PublishBatchRequest.Builder named(int count, long firstSequence) {
        return batch(count).setProducerName("n").setFirstSequence(firstSequence);
    }

    private static PublishBatchRequest.Builder batch(int count) {
        PublishOneRequest record = PublishOneRequest.newBuilder()
                .setTopic("t")
                .setRecord(NewRecord.getDefaultInstance())
                .build();
        return PublishBatchRequest.newBuilder().addAllRecords(Collections.nCopies(count, record));
    }

    private static void acknowledge(FakeWriter.Write write, long offset) {
        write.answer().written(new SimpleApiBackend.Written(0, offset, 0, false));
    }

    private RemoteError end() {
        return end(call);
    }

    private static RemoteError end(FakeCall<?> ended) {
        assertThat(ended.done).isDone();
        return GrpcErrors.of(catchThrowableOfType(CompletionException.class, ended.done::join)
                .getCause());
    }
}
