package io.lograft.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.access.RenewableCaller;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.TestAccess;
import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.MemoryPlan;
import io.lograft.broker.budget.SimpleApiLimits;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.transport.GrpcCallerContext;
import io.lograft.client.LograftException;
import io.lograft.client.ProducerRecord;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.FetchOneRequest;
import io.lograft.proto.v1.FetchOneResponse;
import io.lograft.proto.v1.Header;
import io.lograft.proto.v1.LastSequencesRequest;
import io.lograft.proto.v1.LastSequencesResponse;
import io.lograft.proto.v1.LogRecord;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.proto.v1.PublishOneResponse;
import io.lograft.proto.v1.PublishRequest;
import io.lograft.proto.v1.PublishResponse;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.proto.v1.SubscribeResponse;
import io.lograft.proto.v1.TransactRequest;
import io.lograft.proto.v1.TransactResponse;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.RemoteError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LogServiceApiTest {
    private static final NewRecord RECORD =
            NewRecord.newBuilder().setValue(ByteString.copyFromUtf8("v")).build();

    private final FakeGateway gateway = new FakeGateway();
    private final List<Throwable> fatal = new ArrayList<>();
    private final BrokerResourcePools budgets = BrokerResourcePools.ofHeap(128 << 20);
    private final LogServiceApi api = new LogServiceApi(
            gateway,
            Optional.empty(),
            tickets -> CompletableFuture.completedFuture(null),
            MemoryPlan.ofHeap(128 << 20).simpleApi(),
            budgets,
            new EmbeddedConsumerMemoryBudget(budgets),
            fatal::add);

    @AfterEach
    void close() {
        api.close();
        assertThat(fatal).isEmpty();
        assertThat(gateway.isClosed).isTrue();
    }

    @Test
    void aPublishedRecordIsAnsweredWithItsPlace() {
        PublishOneResponse answer = publish(PublishOneRequest.newBuilder()
                        .setTopic("orders")
                        .setPartition(3)
                        .setRecord(RECORD.toBuilder()
                                .setTimestampMs(77)
                                .addHeaders(Header.newBuilder().setKey("h")))
                        .build())
                .join();

        assertThat(answer.getPartition()).isEqualTo(3);
        assertThat(answer.getOffset()).isEqualTo(41);
        assertThat(answer.getTimestampMs()).isEqualTo(77);
        assertThat(gateway.written.key()).isNull();
        assertThat(gateway.written.value()).isEqualTo(new byte[] {'v'});
        assertThat(gateway.written.headers().get(0).value()).isNull();
    }

    @Test
    void withoutPartitionAndTimeTheClientChooses() {
        publish(PublishOneRequest.newBuilder()
                        .setTopic("orders")
                        .setRecord(RECORD)
                        .build())
                .join();

        assertThat(gateway.written.partition()).isEqualTo(ProducerRecord.ANY_PARTITION);
        assertThat(gateway.written.timestampMs()).isEqualTo(ProducerRecord.NOW);
    }

    @Test
    void badRequestsAreRefusedWithTheValue() {
        PublishOneRequest good =
                PublishOneRequest.newBuilder().setTopic("t").setRecord(RECORD).build();
        FetchOneRequest fetch = FetchOneRequest.newBuilder().setTopic("t").build();

        assertRefused(publish(good.toBuilder().clearTopic().build()), "topic is missing");
        assertRefused(publish(good.toBuilder().clearRecord().build()), "record is missing");
        assertRefused(publish(good.toBuilder().setPartition(-2).build()), "partition -2");
        assertRefused(
                publish(good.toBuilder()
                        .setRecord(RECORD.toBuilder().setTimestampMs(-5))
                        .build()),
                "timestamp_ms -5");
        NewRecord.Builder manyHeaders = RECORD.toBuilder();
        for (int i = 0; i < 1_001; i++) {
            manyHeaders.addHeaders(Header.newBuilder().setKey("h"));
        }
        assertRefused(publish(good.toBuilder().setRecord(manyHeaders).build()), "1001 headers");
        assertRefused(fetch(fetch.toBuilder().clearTopic().build()), "topic is missing");
        assertRefused(fetch(fetch.toBuilder().setPartition(-1).build()), "partition -1");
        assertRefused(fetch(fetch.toBuilder().setOffset(-9).build()), "offset -9");
        assertRefused(fetch(fetch.toBuilder().setMaxRecords(10_001).build()), "max_records 10001");
        assertRefused(fetch(fetch.toBuilder().setMaxWaitMs(30_001).build()), "max_wait_ms 30001");
    }

    @Test
    void theLastSequencesOfANamedProducerAreReturned() {
        LastSequencesRequest request = LastSequencesRequest.newBuilder()
                .setTopic("t")
                .setProducerName("till-4")
                .build();
        assertThat(lastSequences(request).join().getSequencesList()).containsExactly(7L, 0L);
        assertRefused(lastSequences(request.toBuilder().clearProducerName().build()), "producer_name is missing");
    }

    private CompletableFuture<LastSequencesResponse> lastSequences(LastSequencesRequest request) {
        Reply<LastSequencesResponse> answer = new Reply<>();
        api.lastSequences(request, answer);
        return answer.done.orTimeout(10, TimeUnit.SECONDS);
    }

    @Test
    void aFetchAsksForAHundredRecordsByDefault() {
        FetchOneRequest request =
                FetchOneRequest.newBuilder().setTopic("t").setOffset(5).build();

        FetchOneResponse answer = fetch(request).join();

        assertThat(answer.getRecords(0).getOffset()).isEqualTo(5);
        assertThat(answer.getHighWatermark()).isEqualTo(6);
        assertThat(gateway.limits.recordsMax()).isEqualTo(100);
        fetch(request.toBuilder().setMaxRecords(7).setMaxWaitMs(9).build()).join();
        assertThat(gateway.limits.recordsMax()).isEqualTo(7);
        assertThat(gateway.limits.waitMsMax()).isEqualTo(9);
    }

    @Test
    void aFailureComesWithItsCodeAndTopic() {
        gateway.failure = new LograftException(ErrorCode.OFFSET_OUT_OF_RANGE, "offset 9");

        StatusRuntimeException failure =
                failure(fetch(FetchOneRequest.newBuilder().setTopic("t").build()));

        RemoteError error = GrpcErrors.of(failure);
        assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.OUT_OF_RANGE);
        assertThat(error.code()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
        assertThat(error.message()).isEqualTo("offset 9");
        assertThat(error.details()).containsEntry("topic", "t");
    }

    @Test
    void anUnexpectedFailureIsInternalAndNotTheBrokersEnd() {
        gateway.failure = new IllegalStateException("oops");

        assertThat(GrpcErrors.of(failure(
                                fetch(FetchOneRequest.newBuilder().setTopic("t").build())))
                        .code())
                .isEqualTo(ErrorCode.INTERNAL);
    }

    @Test
    void oneCallMoreThanTheLimitIsBusy() throws InterruptedException {
        gateway.hold = new CountDownLatch(1);
        FetchOneRequest request = FetchOneRequest.newBuilder().setTopic("t").build();
        List<CompletableFuture<FetchOneResponse>> held = new ArrayList<>();
        for (int i = 0; i < 64; i++) {
            held.add(fetch(request));
        }

        StatusRuntimeException refused = failure(fetch(request));

        assertThat(GrpcErrors.of(refused).code()).isEqualTo(ErrorCode.BUSY);
        gateway.hold.countDown();
        CompletableFuture.allOf(held.toArray(CompletableFuture[]::new))
                .orTimeout(10, TimeUnit.SECONDS)
                .join();
    }

    @Test
    void aCallThatFollowsAnAnswerAtOnceFindsItsSlotFree() {
        api.limitTo(new SimpleApiLimits(1, 1, 1, 1));
        gateway.hold = new CountDownLatch(1);
        PublishOneRequest request =
                PublishOneRequest.newBuilder().setTopic("t").setRecord(RECORD).build();
        Reply<PublishOneResponse> first = new Reply<>();
        api.publishOne(request, first);
        CompletableFuture<PublishOneResponse> second = first.done.thenCompose(answer -> publish(request));

        gateway.hold.countDown();

        assertThat(second.join().getOffset()).isEqualTo(41);
    }

    @Test
    void aStreamOfRecordsIsAnswered() {
        FakeCall<PublishResponse> call = new FakeCall<>();
        StreamObserver<PublishRequest> requests = api.publish(call);
        requests.onNext(
                PublishRequest.newBuilder().setTopic("t").setRecord(RECORD).build());
        requests.onCompleted();

        call.done.orTimeout(10, TimeUnit.SECONDS).join();
        assertThat(call.sent.poll().getOffset()).isEqualTo(41);
    }

    @Test
    void oneStreamMoreThanAUsersShareIsBusyAndOthersAreServed() {
        PublishRequest first =
                PublishRequest.newBuilder().setTopic("t").setRecord(RECORD).build();
        assertShared(api::publish, first, "(limit publish-streams)");
    }

    @Test
    void soItIsWithSubscriptions() {
        SubscribeRequest first = SubscribeRequest.newBuilder()
                .setStart(SubscribeRequest.Start.newBuilder().addTopics("t").setCreditBytes(1))
                .build();
        assertShared(api::subscribe, first, "(limit subscribe-streams)");
    }

    @Test
    void changedLimitsApplyToNewCallsAndStreams() {
        gateway.hold = new CountDownLatch(1);
        api.limitTo(new SimpleApiLimits(1, 2, 3, 4));
        PublishOneRequest record =
                PublishOneRequest.newBuilder().setTopic("t").setRecord(RECORD).build();
        SubscribeRequest start = SubscribeRequest.newBuilder()
                .setStart(SubscribeRequest.Start.newBuilder().addTopics("t").setCreditBytes(1))
                .build();
        Supplier<CompletableFuture<?>> subscription = () -> opened(api::subscribe, start);

        assertTakes(
                1,
                () -> opened(
                        api::publish,
                        PublishRequest.newBuilder()
                                .setTopic("t")
                                .setRecord(RECORD)
                                .build()));
        assertTakes(2, subscription);
        assertTakes(3, () -> publish(record));
        assertTakes(4, () -> fetch(FetchOneRequest.newBuilder().setTopic("t").build()));

        api.limitTo(new SimpleApiLimits(1, 5, 3, 4));
        assertTakes(3, subscription);
        gateway.hold.countDown();
    }

    private static <Q, R> CompletableFuture<?> opened(Function<FakeCall<R>, StreamObserver<Q>> method, Q first) {
        FakeCall<R> call = new FakeCall<>();
        method.apply(call).onNext(first);
        return call.done;
    }

    private static void assertTakes(int count, Supplier<CompletableFuture<?>> call) {
        for (int i = 0; i < count; i++) {
            assertThat(call.get()).isNotDone();
        }
        assertThat(GrpcErrors.of(failure(call.get())).code()).isEqualTo(ErrorCode.BUSY);
    }

    private static <Q, R> void assertShared(Function<FakeCall<R>, StreamObserver<Q>> method, Q first, String limit) {
        List<FakeCall<R>> calls = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            // A stream without a request takes no place.
            var unused = method.apply(new FakeCall<>());
        }
        for (int i = 0; i < 257; i++) {
            calls.add(new FakeCall<>());
            method.apply(calls.getLast()).onNext(first);
        }
        FakeCall<R> ofBob = new FakeCall<>();
        GrpcCallerContext.with(Context.current(), new TestAccess(SecurityMode.OPEN).caller("bob", ""))
                .run(() -> method.apply(ofBob).onNext(first));

        RemoteError refusal = GrpcErrors.of(failure(calls.removeLast().done));
        assertThat(refusal.code()).isEqualTo(ErrorCode.BUSY);
        assertThat(refusal.message()).contains("256", limit);
        assertThat(calls).noneMatch(call -> call.done.isDone());
        assertThat(ofBob.done).isNotDone();
    }

    @Test
    void aSubscriptionThatEndsWithoutARequestIsCompleted() {
        FakeCall<SubscribeResponse> call = new FakeCall<>();
        api.subscribe(call).onCompleted();
        assertThat(call.done).isCompleted();
    }

    @Test
    void recordsBeyondTheMemoryForQueuedRequestsAreBusy() {
        budgets.queuedRequests()
                .lease(Tenant.at("elsewhere"))
                .take(budgets.queuedRequests().size());
        FakeCall<PublishResponse> call = new FakeCall<>();
        api.publish(call)
                .onNext(PublishRequest.newBuilder()
                        .setTopic("t")
                        .setRecord(RECORD)
                        .build());

        for (CompletableFuture<?> answer : List.of(
                call.done,
                publish(PublishOneRequest.newBuilder()
                        .setTopic("t")
                        .setRecord(RECORD)
                        .build()))) {
            assertThat(GrpcErrors.of(failure(answer)).message()).contains("(limit queued-requests)");
        }
        assertThat(gateway.written).isNull();
    }

    private CompletableFuture<PublishOneResponse> publish(PublishOneRequest request) {
        Reply<PublishOneResponse> answer = new Reply<>();
        api.publishOne(request, answer);
        return answer.done.orTimeout(10, TimeUnit.SECONDS);
    }

    private CompletableFuture<FetchOneResponse> fetch(FetchOneRequest request) {
        Reply<FetchOneResponse> answer = new Reply<>();
        api.fetchOne(request, answer);
        return answer.done.orTimeout(10, TimeUnit.SECONDS);
    }

    private static void assertRefused(CompletableFuture<?> answer, String part) {
        RemoteError error = GrpcErrors.of(failure(answer));
        assertThat(error.code()).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(error.message()).contains(part);
    }

    private static StatusRuntimeException failure(CompletableFuture<?> answer) {
        return (StatusRuntimeException)
                catchThrowableOfType(CompletionException.class, answer::join).getCause();
    }

    /** What a call answered. */
    private static final class Reply<R> implements StreamObserver<R> {
        private final CompletableFuture<R> done = new CompletableFuture<>();
        private R value;

        @Override
        public void onNext(R answer) {
            value = answer;
        }

        @Override
        public void onError(Throwable failure) {
            done.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            done.complete(value);
        }
    }

    /** A cluster in which every topic exists. */
    private static final class FakeGateway implements SimpleApiBackend {
        private volatile ProducerRecord written;
        private volatile Limits limits;
        private volatile RuntimeException failure;
        private volatile CountDownLatch hold = new CountDownLatch(0);
        private volatile boolean isClosed;

        @Override
        public Written write(ProducerRecord record) {
            written = record;
            if (failure != null) {
                throw failure;
            }
            awaitRelease();
            return new Written(record.partition(), 41, record.timestampMs(), false);
        }

        private void awaitRelease() {
            try {
                assertThat(hold.await(10, TimeUnit.SECONDS)).isTrue();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public PublishStreamWriter writer(String producerName, Optional<RenewableCaller> user, Tenant tenant) {
            return new PublishStreamWriter() {
                @Override
                public void write(ProducerRecord record, long sequence, PublishStreamWriter.ResultCallback answer) {
                    answer.written(FakeGateway.this.write(record));
                }

                @Override
                public void close() {
                    // Nothing of its own to close.
                }
            };
        }

        @Override
        public List<Long> lastSequences(String producerName, String topic, Optional<RenewableCaller> user) {
            return List.of(7L, 0L);
        }

        @Override
        public TransactResponse transact(TransactRequest request) {
            return TransactResponse.getDefaultInstance();
        }

        @Override
        public SubscribeStreamReader reader(
                SubscribeRequest.Start start,
                SimpleApiMemberIdentity client,
                EmbeddedConsumerMemoryBudget.ConsumerMemory memory) {
            return new FakeReader();
        }

        @Override
        public Read read(
                TopicPartition partition,
                long offset,
                Limits asked,
                EmbeddedConsumerMemoryBudget.ConsumerMemory memory) {
            limits = asked;
            if (failure != null) {
                throw failure;
            }
            awaitRelease();
            return new Read(List.of(LogRecord.newBuilder().setOffset(offset).build()), offset + 1, 0, 0);
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }
}
