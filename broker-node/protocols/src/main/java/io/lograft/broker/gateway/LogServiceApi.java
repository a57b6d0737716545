package io.lograft.broker.gateway;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RenewableCaller;
import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.budget.SimpleApiLimits;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.gateway.read.BatchSource;
import io.lograft.broker.transport.CredentialRenewer;
import io.lograft.broker.transport.GrpcCallerContext;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.broker.usage.UnservedRequestTracker;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.FetchOneRequest;
import io.lograft.proto.v1.FetchOneResponse;
import io.lograft.proto.v1.LastSequencesRequest;
import io.lograft.proto.v1.LastSequencesResponse;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.PublishBatchRequest;
import io.lograft.proto.v1.PublishBatchResponse;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.proto.v1.PublishOneResponse;
import io.lograft.proto.v1.PublishRequest;
import io.lograft.proto.v1.PublishResponse;
import io.lograft.proto.v1.ReceiveOneRequest;
import io.lograft.proto.v1.ReceiveOneResponse;
import io.lograft.proto.v1.RenewCredentialsRequest;
import io.lograft.proto.v1.RenewCredentialsResponse;
import io.lograft.proto.v1.SettleOneRequest;
import io.lograft.proto.v1.SettleOneResponse;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.proto.v1.SubscribeResponse;
import io.lograft.proto.v1.TransactRequest;
import io.lograft.proto.v1.TransactResponse;
import io.lograft.proto.v1.WorkRequest;
import io.lograft.proto.v1.WorkResponse;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.WireIsolation;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the simple API (the gRPC {@code LogService}), with which clients produce and consume plain records using only
 * generated stubs.
 *
 * <p>It validates each request, and runs it through the gateway (which acts as an SDK client on the caller's behalf) on
 * a thread that may block. Each user's concurrent calls of each kind are limited, and further calls fail with BUSY.
 * Thread-safe.
 */
public final class LogServiceApi extends LogServiceGrpc.LogServiceImplBase implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogServiceApi.class);

    private static final SimpleApiPublishSession.Limits PUBLISH_STREAM =
            new SimpleApiPublishSession.Limits(1_000, 1 << 20);
    private static final SimpleApiPublishSession.Limits BATCH_STREAM =
            new SimpleApiPublishSession.Limits(5_000, 8 << 20);

    private static final int RECORDS_DEFAULT = 100;
    private static final int RECORDS_MAX = 10_000;
    private static final int TICKETS_MAX = 10_000;
    private static final int WAIT_MS_MAX = 30_000;
    // Below the 4 MiB that gRPC clients take in one message unless told otherwise.
    private static final int RESPONSE_BYTES_MAX = 3 << 20;

    private final SimpleApiBackend gateway;

    /** Empty in a broker without queues, whose three calls for them are UNIMPLEMENTED. */
    private final Optional<SimpleApiQueues> queues;

    private final CredentialRenewer renewer;
    private final BrokerResourcePools budgets;
    private final EmbeddedConsumerMemoryBudget reading;
    private final SimpleApiCallExecutor publishCalls;
    private final SimpleApiCallExecutor publishStreams;
    private final NamedProducerPartitionLimiter publishers;
    private final SimpleApiCallExecutor fetchCalls;
    private final SimpleApiCallExecutor subscribeStreams;
    private final Set<SimpleApiSubscribeSession> subscribeSessions = ConcurrentHashMap.newKeySet();
    private final Set<SimpleApiQueues.WorkSession> workSessions = ConcurrentHashMap.newKeySet();
    private final Set<SimpleApiPublishSession<?, ?>> publishSessions = ConcurrentHashMap.newKeySet();

    /**
     * Creates the service. Its embedded client connects to this broker on first use.
     *
     * @param queues creates what serves the calls for queues, if this broker has them
     * @param fatal notified of a broken invariant
     */
    public LogServiceApi(
            EmbeddedClientFactory clients,
            BatchSource batches,
            Optional<Function<SimpleApiQueues.Clients, SimpleApiQueues>> queues,
            CredentialRenewer renewer,
            SimpleApiLimits limits,
            BrokerResourcePools budgets,
            EmbeddedConsumerMemoryBudget reading,
            UnservedRequestTracker unserved,
            Consumer<Throwable> fatal) {
        this(
                queues,
                new EmbeddedSdkSimpleApiBackend(
                        clients, batches, unserved, budgets.heap().account(MemoryBudgetCategory.QUEUED_REQUESTS)),
                renewer,
                limits,
                budgets,
                reading,
                fatal);
    }

    private LogServiceApi(
            Optional<Function<SimpleApiQueues.Clients, SimpleApiQueues>> queues,
            EmbeddedSdkSimpleApiBackend gateway,
            CredentialRenewer renewer,
            SimpleApiLimits limits,
            BrokerResourcePools budgets,
            EmbeddedConsumerMemoryBudget reading,
            Consumer<Throwable> fatal) {
        this(gateway, queues.map(create -> create.apply(gateway::clientOf)), renewer, limits, budgets, reading, fatal);
    }

    LogServiceApi(
            SimpleApiBackend gateway,
            Optional<SimpleApiQueues> queues,
            CredentialRenewer renewer,
            SimpleApiLimits limits,
            BrokerResourcePools budgets,
            EmbeddedConsumerMemoryBudget reading,
            Consumer<Throwable> fatal) {
        this.queues = queues;
        this.renewer = renewer;
        this.gateway = gateway;
        this.budgets = budgets;
        this.reading = reading;
        this.publishCalls = new SimpleApiCallExecutor(
                OverloadLimitName.PUBLISH_CALLS, limits.publishCalls(), budgets.refusals(), fatal);
        this.publishStreams = new SimpleApiCallExecutor(
                OverloadLimitName.PUBLISH_STREAMS, limits.publishStreams(), budgets.refusals(), fatal);
        this.publishers = new NamedProducerPartitionLimiter(limits.publishStreams(), budgets.refusals());
        this.subscribeStreams = new SimpleApiCallExecutor(
                OverloadLimitName.SUBSCRIBE_STREAMS, limits.subscribeStreams(), budgets.refusals(), fatal);
        this.fetchCalls = new SimpleApiCallExecutor(
                OverloadLimitName.FETCH_CALLS, limits.fetchCalls(), budgets.refusals(), fatal);
        publishStreams.countAgainst(
                budgets.heap().account(MemoryBudgetCategory.PUBLISH_STREAMS), SimpleApiLimits.PUBLISH_STREAM_BYTES);
        subscribeStreams.countAgainst(
                budgets.heap().account(MemoryBudgetCategory.SUBSCRIBE_STREAMS), SimpleApiLimits.SUBSCRIBE_STREAM_BYTES);
    }

    /** Applies other limits to new calls and streams. */
    public void limitTo(SimpleApiLimits limits) {
        publishCalls.limitTo(limits.publishCalls());
        publishStreams.limitTo(limits.publishStreams());
        publishers.growTo(limits.publishStreams());
        subscribeStreams.limitTo(limits.subscribeStreams());
        fetchCalls.limitTo(limits.fetchCalls());
    }

    @Override
    public void publishOne(PublishOneRequest request, StreamObserver<PublishOneResponse> response) {
        String fault = PublishRecordValidator.fault(request);
        if (fault != null) {
            GrpcUnaryResponder.refuse(response, ErrorCode.INVALID_REQUEST, fault);
            return;
        }
        run(publishCalls, request, request.getTopic(), response, memory -> write(request));
    }

    @Override
    public void transact(TransactRequest request, StreamObserver<TransactResponse> response) {
        String fault = TransactRequestValidator.fault(request);
        if (fault != null) {
            GrpcUnaryResponder.refuse(response, ErrorCode.INVALID_REQUEST, fault);
            return;
        }
        // One record is all or nothing by itself, and needs no coordinator.
        boolean isSingle = request.getRecordsCount() == 1 && request.getCommitsCount() == 0;
        run(
                publishCalls,
                request,
                isSingle ? request.getRecords(0).getTopic() : "",
                response,
                memory -> isSingle ? transactSingle(request.getRecords(0)) : gateway.transact(request));
    }

    private TransactResponse transactSingle(PublishOneRequest record) {
        try {
            return TransactResponse.newBuilder().addRecords(write(record)).build();
        } catch (LograftException e) {
            // A record that timed out may be in the log, and no abort takes it back.
            boolean isOpen = e.code().isRetriable()
                    && e.code() != ErrorCode.UNKNOWN_TOPIC
                    && e.code() != ErrorCode.UNKNOWN_PARTITION;
            throw isOpen ? new LograftException(ErrorCode.OUTCOME_UNKNOWN, e.getMessage(), e) : e;
        }
    }

    private PublishOneResponse write(PublishOneRequest request) {
        SimpleApiBackend.Written written = gateway.write(SimpleApiRecordConverter.toSdk(request));
        return PublishOneResponse.newBuilder()
                .setPartition(written.partition())
                .setOffset(written.offset())
                .setTimestampMs(written.timestampMs())
                .build();
    }

    @Override
    public void fetchOne(FetchOneRequest request, StreamObserver<FetchOneResponse> response) {
        String fault = fault(request);
        if (fault != null) {
            GrpcUnaryResponder.refuse(response, ErrorCode.INVALID_REQUEST, fault);
            return;
        }
        SimpleApiBackend.Limits limits = new SimpleApiBackend.Limits(
                request.getMaxRecords() == 0 ? RECORDS_DEFAULT : request.getMaxRecords(),
                RESPONSE_BYTES_MAX,
                request.getMaxWaitMs(),
                WireIsolation.of(request.getIsolation()));
        TopicPartition partition = new TopicPartition(request.getTopic(), request.getPartition());
        run(fetchCalls, request, request.getTopic(), response, memory -> {
            SimpleApiBackend.Read read = gateway.read(partition, request.getOffset(), limits, memory);
            return FetchOneResponse.newBuilder()
                    .addAllRecords(read.records())
                    .setHighWatermark(read.highWatermark())
                    .setLogStartOffset(read.logStart())
                    .setNextOffset(read.nextOffset())
                    .build();
        });
    }

    @Override
    public void lastSequences(LastSequencesRequest request, StreamObserver<LastSequencesResponse> response) {
        if (request.getTopic().isEmpty() || request.getProducerName().isEmpty()) {
            GrpcUnaryResponder.refuse(response, ErrorCode.INVALID_REQUEST, "topic or producer_name is missing");
            return;
        }
        Optional<RenewableCaller> user = authenticatedUser();
        run(
                fetchCalls,
                request,
                request.getTopic(),
                response,
                memory -> LastSequencesResponse.newBuilder()
                        .addAllSequences(gateway.lastSequences(request.getProducerName(), request.getTopic(), user))
                        .build());
    }

    private static Optional<RenewableCaller> authenticatedUser() {
        return GrpcCallerContext.renewable()
                .filter(caller ->
                        !caller.identity().isAnonymous() && !caller.identity().isBroker());
    }

    private static String fault(FetchOneRequest request) {
        if (request.getTopic().isEmpty()) {
            return "topic is missing";
        }
        if (request.getPartition() < 0 || request.getOffset() < 0) {
            return "partition " + request.getPartition() + " or offset " + request.getOffset() + " is negative";
        }
        if (request.getMaxRecords() < 0 || request.getMaxRecords() > RECORDS_MAX) {
            return "max_records " + request.getMaxRecords() + " is not in 0.." + RECORDS_MAX;
        }
        return request.getMaxWaitMs() < 0 || request.getMaxWaitMs() > WAIT_MS_MAX
                ? "max_wait_ms " + request.getMaxWaitMs() + " is not in 0.." + WAIT_MS_MAX
                : null;
    }

    @Override
    public StreamObserver<PublishRequest> publish(StreamObserver<PublishResponse> responses) {
        return publish(PublishMessageAdapter.SINGLE, PUBLISH_STREAM, responses);
    }

    @Override
    public StreamObserver<PublishBatchRequest> publishBatch(StreamObserver<PublishBatchResponse> responses) {
        return publish(PublishMessageAdapter.BATCH, BATCH_STREAM, responses);
    }

    private <Q, R> StreamObserver<Q> publish(
            PublishMessageAdapter<Q, R> form, SimpleApiPublishSession.Limits limits, StreamObserver<R> responses) {
        Optional<RenewableCaller> caller = GrpcCallerContext.renewable();
        // A leader counts new producers by client, so it has to know an anonymous one's address too.
        Optional<RenewableCaller> user =
                caller.filter(known -> !known.identity().isBroker());
        Tenant tenant = tenant();
        SimpleApiRequestMemory queued = new SimpleApiRequestMemory(budgets, tenant);
        SimpleApiPublishSession<Q, R> session = new SimpleApiPublishSession<>(
                form,
                (ServerCallStreamObserver<R>) responses,
                name -> name.isEmpty()
                        ? gateway.writer(name, user, tenant)
                        : publishers.admit(tenant, () -> gateway.writer(name, user, tenant)),
                topic -> caller.flatMap(known -> known.current().authorizeWrite(topic)),
                limits,
                queued);
        Runnable released = () -> {
            publishSessions.remove(session);
            queued.close();
        };
        Runnable begin = () -> {
            publishSessions.add(session);
            publishStreams.run(tenant, session::run, released).ifPresent(session::end);
        };
        return new LazyStartStreamObserver<>(session, begin, released);
    }

    @Override
    public StreamObserver<SubscribeRequest> subscribe(StreamObserver<SubscribeResponse> responses) {
        Tenant tenant = tenant();
        SimpleApiRequestMemory queued = new SimpleApiRequestMemory(budgets, tenant);
        SimpleApiSubscribeSession session =
                new SimpleApiSubscribeSession((ServerCallStreamObserver<SubscribeResponse>) responses, queued);
        SimpleApiMemberIdentity client = SimpleApiMemberIdentity.ofThisCall();
        Runnable serving = () -> {
            try (EmbeddedConsumerMemoryBudget.ConsumerMemory memory = reading.open(tenant)) {
                new SubscribePollLoop(session, start -> gateway.reader(start, client, memory), System::nanoTime).run();
            }
        };
        Runnable released = () -> {
            subscribeSessions.remove(session);
            queued.close();
        };
        Runnable begin = () -> {
            subscribeSessions.add(session);
            subscribeStreams.run(tenant, serving, released).ifPresent(session::end);
        };
        return new LazyStartStreamObserver<>(session, begin, () -> {
            released.run();
            session.complete();
        });
    }

    @Override
    public StreamObserver<WorkRequest> work(StreamObserver<WorkResponse> responses) {
        if (queues.isEmpty()) {
            return super.work(responses);
        }
        Tenant tenant = tenant();
        SimpleApiRequestMemory queued = new SimpleApiRequestMemory(budgets, tenant);
        SimpleApiQueues.WorkSession session =
                queues.get().openWork((ServerCallStreamObserver<WorkResponse>) responses, queued);
        SimpleApiMemberIdentity client = SimpleApiMemberIdentity.ofThisCall();
        Runnable serving = () -> {
            try (EmbeddedConsumerMemoryBudget.ConsumerMemory memory = reading.open(tenant)) {
                session.run(client, memory);
            }
        };
        Runnable released = () -> {
            workSessions.remove(session);
            queued.close();
        };
        Runnable begin = () -> {
            workSessions.add(session);
            subscribeStreams.run(tenant, serving, released).ifPresent(session::end);
        };
        return new LazyStartStreamObserver<>(session, begin, () -> {
            released.run();
            session.complete();
        });
    }

    @Override
    public void receiveOne(ReceiveOneRequest request, StreamObserver<ReceiveOneResponse> response) {
        if (queues.isEmpty()) {
            super.receiveOne(request, response);
            return;
        }
        Optional<RenewableCaller> user = userIfAclsEnforced();
        Context call = Context.current();
        run(
                fetchCalls,
                request,
                "",
                response,
                memory -> queues.get().receiveOne(request, user, memory, call::isCancelled));
    }

    @Override
    public void settleOne(SettleOneRequest request, StreamObserver<SettleOneResponse> response) {
        if (queues.isEmpty()) {
            super.settleOne(request, response);
            return;
        }
        Optional<RenewableCaller> user = userIfAclsEnforced();
        run(publishCalls, request, "", response, memory -> queues.get().settleOne(request, user));
    }

    @Override
    public void renewCredentials(RenewCredentialsRequest request, StreamObserver<RenewCredentialsResponse> response) {
        if (request.getTicketsCount() > TICKETS_MAX) {
            GrpcUnaryResponder.refuse(
                    response, ErrorCode.INVALID_REQUEST, "there are more than " + TICKETS_MAX + " tickets");
            return;
        }
        GrpcUnaryResponder.serve(
                response,
                () -> renewer.renew(request.getTicketsList())
                        .thenApply(done -> RenewCredentialsResponse.getDefaultInstance()));
    }

    /** Returns the caller, or empty if ACLs are not enforced. */
    private static Optional<RenewableCaller> userIfAclsEnforced() {
        return GrpcCallerContext.renewable()
                .filter(caller -> caller.current().authorizer().isEnforcing());
    }

    private static Tenant tenant() {
        return GrpcCallerContext.current().map(Caller::identity).map(Tenant::of).orElse(Tenant.UNKNOWN);
    }

    private <R extends Message> void run(
            SimpleApiCallExecutor executor,
            Message request,
            String topic,
            StreamObserver<R> response,
            Function<EmbeddedConsumerMemoryBudget.ConsumerMemory, R> work) {
        Tenant tenant = tenant();
        SimpleApiRequestMemory queued = new SimpleApiRequestMemory(budgets, tenant);
        if (!queued.tryTake(request.getSerializedSize())) {
            queued.close();
            response.onError(queued.refusal());
            return;
        }
        EmbeddedConsumerMemoryBudget.ConsumerMemory memory = reading.open(tenant);
        AtomicReference<Runnable> answer = new AtomicReference<>(() -> {});
        // The answer is sent once the slot is free, because the client may make its next call at once.
        Runnable afterwards = () -> {
            queued.close();
            try (memory) {
                answer.get().run();
            }
        };
        executor.run(tenant, () -> answer.set(prepareAnswer(topic, response, () -> work.apply(memory))), afterwards)
                .ifPresent(response::onError);
    }

    /** Does the work, and returns the action that sends its outcome. */
    private static <R> Runnable prepareAnswer(String topic, StreamObserver<R> response, Supplier<R> work) {
        try {
            R answer = work.get();
            return () -> GrpcUnaryResponder.respond(response, answer);
        } catch (LograftException e) {
            Failure failure = topic.isEmpty() ? e.failure() : e.failure().withDetail("topic", topic);
            return () -> response.onError(GrpcErrors.exception(failure));
        } catch (RuntimeException e) {
            // A failure of the embedded client must not stop the broker, whose state it does not affect.
            LOG.error("a call of LogService about topic {} failed", topic, e);
            return () -> GrpcUnaryResponder.refuse(response, ErrorCode.INTERNAL, "the call failed in the broker: " + e);
        }
    }

    /** Ends the embedded client; calls that wait end soon. */
    @Override
    public void close() {
        publishSessions.forEach(SimpleApiPublishSession::stop);
        subscribeSessions.forEach(SimpleApiSubscribeSession::stop);
        workSessions.forEach(SimpleApiQueues.WorkSession::stop);
        publishStreams.close();
        subscribeStreams.close();
        gateway.close();
        publishCalls.close();
        fetchCalls.close();
    }
}
