package io.lograft.broker.api.queue;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.access.Caller;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.group.GroupMemberIdentity;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.queue.QueueAdminResult;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.QueuePartitionAdminOperation.Reset.Cause;
import io.lograft.broker.queue.QueueWorkerKind;
import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.broker.queue.service.DeadLetterTopicAuthorizer;
import io.lograft.broker.queue.service.QueueOperations;
import io.lograft.broker.queue.service.ShareGroupService;
import io.lograft.broker.queue.service.WorkerSession;
import io.lograft.broker.service.MetadataCommandSubmitter;
import io.lograft.broker.transport.GrpcCallerContext;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.AlterQueueRequest;
import io.lograft.proto.v1.AlterQueueResponse;
import io.lograft.proto.v1.CommandQueueRequest;
import io.lograft.proto.v1.CommandQueueResponse;
import io.lograft.proto.v1.CreateQueueRequest;
import io.lograft.proto.v1.CreateQueueResponse;
import io.lograft.proto.v1.DeleteQueueRequest;
import io.lograft.proto.v1.DeleteQueueResponse;
import io.lograft.proto.v1.DescribeQueueRequest;
import io.lograft.proto.v1.DescribeQueueResponse;
import io.lograft.proto.v1.LeaseRecordsRequest;
import io.lograft.proto.v1.LeaseRecordsResponse;
import io.lograft.proto.v1.QueueHeartbeatRequest;
import io.lograft.proto.v1.QueueHeartbeatResponse;
import io.lograft.proto.v1.QueuePartitionReport;
import io.lograft.proto.v1.QueueServiceGrpc;
import io.lograft.proto.v1.RedriveQueueRequest;
import io.lograft.proto.v1.RedriveQueueResponse;
import io.lograft.proto.v1.ResetQueueRequest;
import io.lograft.proto.v1.ResetQueueResponse;
import io.lograft.proto.v1.SettleRecordsRequest;
import io.lograft.proto.v1.SettleRecordsResponse;
import io.lograft.wire.GrpcErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Serves the gRPC {@code QueueService} to the workers and operators of queues. Thread-safe. */
public final class QueueServiceApi extends QueueServiceGrpc.QueueServiceImplBase {

    private static final int PARTITIONS_MAX = 10_000;
    private static final int JOINS = 0;
    private static final int LEAVES = -1;

    private final ShareGroupService groups;
    private final QueueOperations queues;
    private final QueueSettingsView settingsView;
    private final QueueAdminGrpcHandler administration;
    private final QueueRedriveHandler redrives;
    private final EventLoopGroup loops;
    private final AtomicInteger sessionCount = new AtomicInteger();

    /** Creates the service. Worker sessions are assigned to the loops round-robin. */
    public QueueServiceApi(
            ShareGroupService groups,
            QueueSettingsView settingsView,
            MetadataCommandSubmitter controller,
            DeadLetterTopicAuthorizer deadLetters,
            QueueRedriveHandler redrives,
            EventLoopGroup loops) {
        this.groups = groups;
        this.queues = groups.queues();
        this.settingsView = settingsView;
        this.administration = new QueueAdminGrpcHandler(groups, settingsView, controller, deadLetters);
        this.redrives = redrives;
        this.loops = loops;
    }

    @Override
    public StreamObserver<LeaseRecordsRequest> leaseRecords(StreamObserver<LeaseRecordsResponse> responses) {
        return new QueueWorkerStreamHandler(
                queues, settingsView, loops.loopFor(sessionCount.getAndIncrement()), (ServerCallStreamObserver<
                                LeaseRecordsResponse>)
                        responses);
    }

    /**
     * Settles records outside a stream. The worker session is left open, because closing it would release a lease that
     * it has renewed.
     */
    @Override
    public void settleRecords(SettleRecordsRequest request, StreamObserver<SettleRecordsResponse> client) {
        GrpcUnaryResponder.serve(client, () -> {
            String member = QueueReceiptSuffix.memberIn(
                            request.getMember(),
                            settingsView.state().image(),
                            QueueServiceCodec.partition(request.getSettlements().getPartition())
                                    .topic())
                    .orElseThrow(() -> GrpcErrors.exception(
                            ErrorCode.LEASE_LOST, "the record's topic was recreated or restored since its delivery"));
            WorkerSession worker = queues.open(
                    QueueServiceCodec.queue(request.getQueue()),
                    QueueServiceCodec.member(member),
                    QueueWorkerKind.NATIVE,
                    WorkerSession.Listener.NONE);
            return QueueWorkerStreamHandler.settle(worker, request.getSettlements())
                    .thenApply(settled -> SettleRecordsResponse.newBuilder()
                            .setSettled(settled)
                            .build());
        });
    }

    @Override
    public void queueHeartbeat(QueueHeartbeatRequest request, StreamObserver<QueueHeartbeatResponse> client) {
        String host = GrpcCallerContext.current()
                .map(caller -> caller.identity().host())
                .orElse("");
        GrpcUnaryResponder.serve(client, () -> {
            QueueServiceCodec.checkCount("topics", request.getTopicsCount(), PARTITIONS_MAX);
            if (request.getClientId().length() > GroupMemberIdentity.CLIENT_ID_LENGTH_MAX) {
                throw new IllegalArgumentException(
                        "client_id has more than " + GroupMemberIdentity.CLIENT_ID_LENGTH_MAX + " characters");
            }
            return groups.heartbeat(
                            QueueServiceCodec.queue(request.getQueue()),
                            new GroupMemberIdentity(
                                    QueueServiceCodec.member(request.getMember()), "", request.getClientId(), host),
                            request.getLeave() ? LEAVES : JOINS,
                            Optional.of(List.copyOf(request.getTopicsList())),
                            QueueWorkerKind.NATIVE)
                    .thenApply(reply -> QueueHeartbeatResponse.newBuilder()
                            .setIntervalMs(
                                    QueueAdminGrpcHandler.accepted(reply) instanceof GroupReply.Assigned assigned
                                            ? assigned.heartbeatIntervalMs()
                                            : 0)
                            .build());
        });
    }

    @Override
    public void createQueue(CreateQueueRequest request, StreamObserver<CreateQueueResponse> client) {
        GrpcUnaryResponder.serve(client, () -> administration.create(GrpcCallerContext.current(), request));
    }

    @Override
    public void alterQueue(AlterQueueRequest request, StreamObserver<AlterQueueResponse> client) {
        GrpcUnaryResponder.serve(client, () -> administration.alter(GrpcCallerContext.current(), request));
    }

    @Override
    public void describeQueue(DescribeQueueRequest request, StreamObserver<DescribeQueueResponse> client) {
        Optional<Caller> caller = GrpcCallerContext.current();
        GrpcUnaryResponder.serve(
                client,
                () -> administration
                        .describe(request.getQueue())
                        .thenApply(queue -> queue.toBuilder()
                                .setDeadLettersDenied(caller.stream()
                                        .anyMatch(who -> DeadLetterTopicAuthorizer.isChooserDenied(
                                                who.authorizer(), request.getQueue(), queue.getTopicsList())))
                                .build()));
    }

    @Override
    public void deleteQueue(DeleteQueueRequest request, StreamObserver<DeleteQueueResponse> client) {
        GrpcUnaryResponder.serve(client, () -> administration.delete(request.getQueue()));
    }

    @Override
    public void redriveQueue(RedriveQueueRequest request, StreamObserver<RedriveQueueResponse> client) {
        Optional<Caller> caller = GrpcCallerContext.current();
        GrpcUnaryResponder.serve(
                client,
                () -> administration
                        .describe(request.getQueue())
                        .thenCompose(queue -> redrives.redrive(
                                caller, request, queue, settingsView.state().image())));
    }

    @Override
    public void commandQueue(CommandQueueRequest request, StreamObserver<CommandQueueResponse> client) {
        GrpcUnaryResponder.serve(client, () -> {
            String queue = QueueServiceCodec.queue(request.getQueue());
            QueueServiceCodec.checkCount("partitions", request.getPartitionsCount(), PARTITIONS_MAX);
            settingsView.requireMetadataIndex(request.getMetadataIndex());
            QueuePartitionAdminOperation command = QueueServiceCodec.command(request);
            List<PartitionId> partitions = request.getPartitionsList().stream()
                    .map(QueueServiceCodec::partition)
                    .toList();
            return reports(partitions.stream().map(partition -> queues.command(queue, partition, command)))
                    .thenApply(reports -> CommandQueueResponse.newBuilder()
                            .addAllReports(reports)
                            .build());
        });
    }

    @Override
    public void resetQueue(ResetQueueRequest request, StreamObserver<ResetQueueResponse> client) {
        GrpcUnaryResponder.serve(client, () -> {
            String queue = QueueServiceCodec.queue(request.getQueue());
            QueueServiceCodec.checkCount("positions", request.getPositionsCount(), PARTITIONS_MAX);
            List<Map.Entry<PartitionId, QueuePartitionAdminOperation>> resets = new ArrayList<>();
            for (ResetQueueRequest.Position position : request.getPositionsList()) {
                if (position.getOffset() < 0) {
                    throw new IllegalArgumentException("offset " + position.getOffset() + " is negative");
                }
                resets.add(Map.entry(
                        QueueServiceCodec.partition(position.getPartition()),
                        new QueuePartitionAdminOperation.Reset(
                                UnfinishedQueueRecords.decode(
                                        position.getOffset(),
                                        position.getUnfinished().toByteArray()),
                                position.getMirrored() ? Cause.MIRROR : Cause.OPERATOR)));
            }
            Supplier<CompletableFuture<List<QueuePartitionReport>>> change =
                    () -> reports(resets.stream().map(one -> queues.command(queue, one.getKey(), one.getValue())));
            return groups.describe(queue)
                    .thenApply(QueueAdminGrpcHandler::accepted)
                    .thenCompose(found -> groups.whileEmpty(queue, change, QueueServiceApi::refuse))
                    .thenApply(reports -> ResetQueueResponse.newBuilder()
                            .addAllReports(reports)
                            .build());
        });
    }

    private static List<QueuePartitionReport> refuse(GroupReply.Refused refused) {
        throw GrpcErrors.exception(refused.failure());
    }

    private static CompletableFuture<List<QueuePartitionReport>> reports(
            Stream<CompletableFuture<QueueAdminResult>> commands) {
        return Futures.all(commands.map(report -> report.thenApply(QueueServiceCodec::report))
                .toList());
    }
}
