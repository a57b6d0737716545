package io.lograft.client.queue;

import io.grpc.MethodDescriptor;
import io.lograft.client.LograftException;
import io.lograft.client.core.ClientCallRouter;
import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.ClientRetryPolicy;
import io.lograft.client.core.queue.QueueWorkerDecision;
import io.lograft.client.core.queue.QueueWorkerEffect;
import io.lograft.client.transport.ClientRpcSender;
import io.lograft.client.transport.PartitionLeaderRpc;
import io.lograft.client.transport.Session;
import io.lograft.client.transport.group.CoordinatorClient;
import io.lograft.client.transport.queue.QueueWorkerProtoCodec;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.CommandQueueRequest;
import io.lograft.proto.v1.CommandQueueResponse;
import io.lograft.proto.v1.CreateQueueRequest;
import io.lograft.proto.v1.PartitionSettled;
import io.lograft.proto.v1.PartitionSettlements;
import io.lograft.proto.v1.QueuePartitionId;
import io.lograft.proto.v1.QueuePartitionReport;
import io.lograft.proto.v1.QueueServiceGrpc;
import io.lograft.proto.v1.RedriveQueueRequest;
import io.lograft.proto.v1.RedriveQueueResponse;
import io.lograft.proto.v1.SettleRecordsRequest;
import io.lograft.proto.v1.SettleRecordsResponse;
import io.lograft.wire.ErrorCodes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Sends the blocking requests of {@link Queues} to a queue's coordinator and to the leaders of its partitions. */
final class QueueAdminCalls {

    private final Session session;
    private final long timeoutMs;

    QueueAdminCalls(Session session, long timeoutMs) {
        this.session = session;
        this.timeoutMs = timeoutMs;
    }

    <Q, R> R coordinator(String queue, MethodDescriptor<Q, R> method, Q request) {
        return coordinator(queue, new ClientRpcSender.Request<>(method, request, response -> null));
    }

    <Q, R> R coordinator(String queue, ClientRpcSender.Request<Q, R> rpc) {
        return responseOf(CoordinatorClient.ofGroup(session, queue)
                .callAsAdmin(rpc, timeoutMs)
                .join());
    }

    /** Creates a queue that was missing a moment ago. False if another client was faster. */
    boolean create(CreateQueueRequest request) {
        var reply = CoordinatorClient.ofGroup(session, request.getQueue())
                .callAsAdmin(
                        new ClientRpcSender.Request<>(
                                QueueServiceGrpc.getCreateQueueMethod(), request, response -> null),
                        timeoutMs)
                .join();
        return !responseOf(reply).getExisted() || reply.mayBeDone();
    }

    /** Returns the metadata, waiting for the first if necessary. */
    ClientMetadataSnapshot view() {
        return responseOf(
                session.metadata().await(view -> !view.isEmpty(), timeoutMs).join());
    }

    /** Waits for a topic that has just been created. */
    ClientMetadataSnapshot.Topic topic(String name) {
        return responseOf(session.metadata()
                        .await(view -> view.topic(name).isPresent(), timeoutMs)
                        .join())
                .topics()
                .get(name);
    }

    /** Returns the partitions of these topics, omitting deleted topics. */
    static List<TopicPartition> partitions(ClientMetadataSnapshot view, Collection<String> topics) {
        return topics.stream()
                .distinct()
                .flatMap(name -> view.topic(name).stream())
                .flatMap(topic -> IntStream.range(0, topic.partitions().size())
                        .mapToObj(number -> new TopicPartition(topic.name(), number)))
                .toList();
    }

    static QueuePartitionId id(ClientMetadataSnapshot view, TopicPartition partition) {
        Failure absence = view.absenceOf(partition);
        if (absence != null) {
            throw exception(absence);
        }
        return QueueWorkerProtoCodec.message(
                new PartitionId(view.topics().get(partition.topic()).id(), partition.partition()));
    }

    /** Gives a command to the leaders. A partition that still fails after this time has the failure in its report. */
    Map<TopicPartition, QueuePartitionReport> command(
            CommandQueueRequest command, List<TopicPartition> partitions, long withinMs) {
        PartitionLeaderRpc<CommandQueueRequest, CommandQueueResponse, QueuePartitionReport> rpc =
                new PartitionLeaderRpc<>(
                        QueueServiceGrpc.getCommandQueueMethod(),
                        (view, requested) -> command.toBuilder()
                                .addAllPartitions(requested.stream()
                                        .map(partition -> id(view, partition))
                                        .toList())
                                .build(),
                        response -> response.getReportsList().stream()
                                .map(report -> new ClientRpcSender.Reply<>(
                                        report, QueueProtoConverter.firstFailure(List.of(report))))
                                .toList());
        Map<TopicPartition, QueuePartitionReport> reports = new HashMap<>();
        session.calls()
                .leadersOfEach(partitions, rpc, ClientRetryPolicy.QUEUE_CHANGE, withinMs)
                .join()
                .forEach((partition, reply) -> reports.put(
                        partition, reply.response() != null ? reply.response() : unanswered(reply.failure())));
        return reports;
    }

    /** Returns a report with the failure if the leader is merely unavailable, and otherwise throws it. */
    private QueuePartitionReport unanswered(Failure failure) {
        if (!failure.code().isRetriable() || failure.code() == ErrorCode.UNKNOWN_TOPIC) {
            Failure named = failure;
            for (ClientMetadataSnapshot.Topic topic :
                    session.metadata().view().topics().values()) {
                named = named.naming(topic.id(), topic.name());
            }
            throw exception(named);
        }
        return QueuePartitionReport.newBuilder()
                .setFailure(ErrorCodes.failure(failure))
                .build();
    }

    /** Repeats the request until the broker's redrive is done. The timeout restarts whenever there is progress. */
    Queues.Redriven redrive(String queue, Collection<Queues.LetterId> chosen) {

        RedriveQueueRequest.Builder request = RedriveQueueRequest.newBuilder().setQueue(queue);
        chosen.forEach(letter ->
                request.addLettersBuilder().setPartition(letter.partition()).setOffset(letter.offset()));
        List<RedriveQueueResponse> parts = new ArrayList<>();
        RedriveQueueResponse last;
        do {
            last = responseOf(session.calls()
                    .callWithRetries(untilProgress(request.build(), parts), ClientRetryPolicy.QUEUE_CHANGE, timeoutMs)
                    .join());
            request.setResume(last.getResume());
        } while (!last.getDone());
        long offered =
                parts.stream().mapToLong(RedriveQueueResponse::getOffered).sum();
        long postponed =
                parts.stream().mapToLong(RedriveQueueResponse::getPostponed).sum();
        long skipped =
                parts.stream().mapToLong(RedriveQueueResponse::getSkipped).sum();
        return new Queues.Redriven(offered + skipped + postponed, offered, postponed);
    }

    /**
     * Retries until the redrive makes progress. Adds each response to {@code parts}, because even a failed one may have
     * offered dead letters.
     */
    private ClientCallRouter<RedriveQueueResponse> untilProgress(
            RedriveQueueRequest request, List<RedriveQueueResponse> parts) {
        ClientRpcSender.Request<RedriveQueueRequest, RedriveQueueResponse> rpc =
                new ClientRpcSender.Request<>(QueueServiceGrpc.getRedriveQueueMethod(), request, response -> null);
        return retries -> CoordinatorClient.ofGroup(session, request.getQueue())
                .callAsAdmin(rpc, timeoutMs)
                .thenAccept(reply -> {
                    if (reply.failure() != null) {
                        retries.giveUp(reply.failure());
                        return;
                    }
                    RedriveQueueResponse part = reply.response();
                    parts.add(part);
                    Failure failure = part.hasFailure() && !part.getDone() ? ErrorCodes.read(part.getFailure()) : null;
                    boolean isFurther = !part.getResume().equals(request.getResume());
                    if (failure == null || (isFurther && retries.rule().repeatsAfter(failure))) {
                        retries.succeed(part);
                    } else {
                        retries.fail(failure);
                    }
                });
    }

    void settle(String queue, QueueLeaseReceipt receipt, QueueWorkerDecision verdict) {
        QueueWorkerEffect.SettledRange range =
                new QueueWorkerEffect.SettledRange(receipt.offset(), receipt.offset(), verdict);
        SettleRecordsRequest request = SettleRecordsRequest.newBuilder()
                .setQueue(queue)
                .setMember(receipt.member())
                .setSettlements(PartitionSettlements.newBuilder()
                        .setPartition(id(view(), receipt.partition()))
                        .addSpans(QueueWorkerProtoCodec.message(range)))
                .build();
        PartitionLeaderRpc<SettleRecordsRequest, SettleRecordsResponse, Void> rpc = new PartitionLeaderRpc<>(
                QueueServiceGrpc.getSettleRecordsMethod(),
                (view, requested) -> request,
                response -> List.of(new ClientRpcSender.Reply<>(null, failureOf(response.getSettled()))));
        responseOf(session.calls()
                .leadersOfEach(List.of(receipt.partition()), rpc, ClientRetryPolicy.QUEUE_CHANGE, timeoutMs)
                .join()
                .get(receipt.partition()));
    }

    private static Failure failureOf(PartitionSettled settled) {
        if (settled.hasFailure()) {
            return ErrorCodes.read(settled.getFailure());
        }
        return settled.getLostCount() == 0
                ? null
                : new Failure(ErrorCode.LEASE_LOST, "the lease has ended, or the record is settled already");
    }

    static <R> R responseOf(ClientRpcSender.Reply<R> reply) {
        if (reply.failure() != null) {
            throw exception(reply.failure());
        }
        return reply.response();
    }

    static LograftException exception(Failure failure) {
        return new LograftException(failure);
    }
}
