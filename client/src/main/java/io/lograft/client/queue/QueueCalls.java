package io.lograft.client.queue;

import io.grpc.MethodDescriptor;
import io.lograft.client.LograftException;
import io.lograft.client.core.ClusterView;
import io.lograft.client.core.queue.WorkerEffect;
import io.lograft.client.core.queue.WorkerVerdict;
import io.lograft.client.transport.Calls;
import io.lograft.client.transport.ClientLoop;
import io.lograft.client.transport.Session;
import io.lograft.client.transport.WireFailures;
import io.lograft.client.transport.queue.QueueWire;
import io.lograft.model.Backoff;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.CommandQueueRequest;
import io.lograft.proto.v1.CommandQueueResponse;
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
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Takes blocking calls to a queue's coordinator and to the leaders of its partitions, and repeats those that may pass. */
final class QueueCalls {
    static final int PARTITIONS_MAX = 10_000;

    private final Session session;
    private final long timeoutMs;

    QueueCalls(Session session, long timeoutMs) {
        this.session = session;
        this.timeoutMs = timeoutMs;
    }

    <Q, R> R coordinator(String queue, MethodDescriptor<Q, R> method, Q request) {
        return coordinator(queue, new Calls.Question<>(method, request, answer -> null));
    }

    <Q, R> R coordinator(String queue, Calls.Question<Q, R> question) {
        return answer(session.groups().coordinator(queue, question, timeoutMs).join());
    }

    /** The view once a broker has answered. */
    ClusterView view() {
        return answer(
                session.metadata().await(view -> !view.isEmpty(), timeoutMs).join());
    }

    /** Waits for a topic that has just been created. */
    ClusterView.Topic topic(String name) {
        return answer(session.metadata()
                        .await(view -> view.topic(name).isPresent(), timeoutMs)
                        .join())
                .topics()
                .get(name);
    }

    /** Leaves out topics that were deleted. */
    static List<TopicPartition> partitions(ClusterView view, Collection<String> topics) {
        return topics.stream()
                .distinct()
                .flatMap(name -> view.topic(name).stream())
                .flatMap(topic -> IntStream.range(0, topic.partitions().size())
                        .mapToObj(number -> new TopicPartition(topic.name(), number)))
                .toList();
    }

    static QueuePartitionId id(ClusterView view, TopicPartition partition) {
        return QueueWire.message(new PartitionId(known(view, partition).id(), partition.partition()));
    }

    private static int leader(ClusterView view, TopicPartition partition) {
        return known(view, partition).partitions().get(partition.partition()).leader();
    }

    private static ClusterView.Topic known(ClusterView view, TopicPartition partition) {
        ClusterView.Topic topic = view.topic(partition.topic())
                .orElseThrow(
                        () -> new LograftException(ErrorCode.UNKNOWN_TOPIC, "no topic '" + partition.topic() + "'"));
        if (partition.partition() < 0
                || partition.partition() >= topic.partitions().size()) {
            throw new LograftException(ErrorCode.UNKNOWN_PARTITION, "no partition " + partition);
        }
        return topic;
    }

    /** Gives a command to the leaders. A partition that still fails after this time has the failure in its report. */
    Map<TopicPartition, QueuePartitionReport> command(
            CommandQueueRequest command, List<TopicPartition> partitions, long withinMs) {
        Map<TopicPartition, QueuePartitionReport> reports = new HashMap<>();
        long deadlineMs = ClientLoop.nowMs() + withinMs;
        List<TopicPartition> left = partitions;
        int failures = 0;
        do {
            round(command, left, reports, deadlineMs);
            left = left.stream()
                    .filter(partition -> reports.get(partition).hasFailure()
                            && WireFailures.read(reports.get(partition).getFailure())
                                    .code()
                                    .isRetriable())
                    .toList();
        } while (!left.isEmpty() && pause(++failures, deadlineMs));
        return reports;
    }

    private void round(
            CommandQueueRequest command,
            List<TopicPartition> partitions,
            Map<TopicPartition, QueuePartitionReport> reports,
            long deadlineMs) {
        ClusterView view = session.metadata().view();
        Map<List<TopicPartition>, CompletableFuture<Calls.Reply<CommandQueueResponse>>> replies = new HashMap<>();
        partitions.stream()
                .collect(Collectors.groupingBy(partition -> leader(view, partition)))
                .forEach((leader, led) -> {
                    for (int from = 0; from < led.size(); from += PARTITIONS_MAX) {
                        List<TopicPartition> part = led.subList(from, Math.min(led.size(), from + PARTITIONS_MAX));
                        CommandQueueRequest.Builder request = command.toBuilder();
                        part.forEach(partition -> request.addPartitions(id(view, partition)));
                        replies.put(
                                part,
                                ask(leader, QueueServiceGrpc.getCommandQueueMethod(), request.build(), deadlineMs));
                    }
                });
        replies.forEach((part, future) -> {
            Calls.Reply<CommandQueueResponse> reply = future.join();
            for (int at = 0; at < part.size(); at++) {
                reports.put(
                        part.get(at),
                        reply.failure() == null ? reply.answer().getReports(at) : failed(view, part, reply.failure()));
            }
        });
    }

    private static QueuePartitionReport failed(ClusterView view, List<TopicPartition> asked, Failure failure) {
        if (!failure.code().isRetriable()) {
            Failure named = failure;
            for (TopicPartition partition : asked) {
                named = named.naming(known(view, partition).id(), partition.topic());
            }
            throw exception(named);
        }
        return QueuePartitionReport.newBuilder()
                .setFailure(ErrorCodes.failure(failure.code(), failure.message()))
                .build();
    }

    /** Calls until the broker's redrive is done. The time limit starts again whenever it has got further. */
    Queues.Redriven redrive(String queue, Collection<Queues.LetterId> chosen) {
        Queues.Redriven sum = new Queues.Redriven(0, 0, 0);
        RedriveQueueRequest.Builder request = RedriveQueueRequest.newBuilder().setQueue(queue);
        chosen.forEach(letter ->
                request.addLettersBuilder().setPartition(letter.partition()).setOffset(letter.offset()));
        long deadlineMs = ClientLoop.nowMs() + timeoutMs;
        int failures = 0;
        while (true) {
            RedriveQueueResponse part = coordinator(queue, QueueServiceGrpc.getRedriveQueueMethod(), request.build());
            sum = new Queues.Redriven(
                    sum.deadLetters() + part.getOffered() + part.getSkipped() + part.getPostponed(),
                    sum.offered() + part.getOffered(),
                    sum.postponed() + part.getPostponed());
            if (part.getDone()) {
                return sum;
            }
            if (!part.getResume().equals(request.getResume())) {
                request.setResume(part.getResume());
                deadlineMs = ClientLoop.nowMs() + timeoutMs;
                failures = 0;
            }
            if (part.hasFailure()) {
                Failure failure = WireFailures.read(part.getFailure());
                if (!failure.code().isRetriable() || !pause(++failures, deadlineMs)) {
                    throw exception(failure);
                }
            }
        }
    }

    void settle(String queue, LeaseReceipt receipt, WorkerVerdict verdict) {
        long deadlineMs = ClientLoop.nowMs() + timeoutMs;
        Failure failure;
        int failures = 0;
        do {
            ClusterView view = view();
            SettleRecordsRequest request = SettleRecordsRequest.newBuilder()
                    .setQueue(queue)
                    .setMember(receipt.member())
                    .setSettlements(PartitionSettlements.newBuilder()
                            .setPartition(id(view, receipt.partition()))
                            .addSpans(QueueWire.message(
                                    new WorkerEffect.Said(receipt.offset(), receipt.offset(), verdict))))
                    .build();
            int leader = leader(view, receipt.partition());
            failure = failureOf(ask(leader, QueueServiceGrpc.getSettleRecordsMethod(), request, deadlineMs)
                    .join());
        } while (failure != null && failure.code().isRetriable() && pause(++failures, deadlineMs));
        if (failure != null) {
            throw exception(failure);
        }
    }

    private static Failure failureOf(Calls.Reply<SettleRecordsResponse> reply) {
        if (reply.failure() != null) {
            return reply.failure();
        }
        PartitionSettled settled = reply.answer().getSettled();
        if (settled.hasFailure()) {
            return WireFailures.read(settled.getFailure());
        }
        return settled.getLostCount() == 0
                ? null
                : new Failure(ErrorCode.LEASE_LOST, "the lease has ended, or the record is settled already");
    }

    private <Q, R> CompletableFuture<Calls.Reply<R>> ask(
            int leader, MethodDescriptor<Q, R> method, Q request, long deadlineMs) {
        if (leader < 0) {
            return CompletableFuture.completedFuture(
                    Calls.Reply.failed(new Failure(ErrorCode.LEADER_NOT_AVAILABLE, "the partition has no leader")));
        }
        CompletableFuture<Calls.Reply<R>> reply = new CompletableFuture<>();
        long leftMs = Math.max(1, deadlineMs - ClientLoop.nowMs());
        session.loop()
                .execute(() ->
                        Calls.unary(session.connections().channelTo(leader), method, request, leftMs, reply::complete));
        return session.loop().orClosed(reply);
    }

    /** False if there is no time for another attempt, or the client is closed. */
    private boolean pause(int failures, long deadlineMs) {
        long delayMs = Backoff.REQUESTS.delayMs(failures);
        if (ClientLoop.nowMs() + delayMs >= deadlineMs) {
            return false;
        }
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        session.loop().schedule(() -> over.complete(true), delayMs);
        return session.loop().orAtEnd(over, false).join();
    }

    static <R> R answer(Calls.Reply<R> reply) {
        if (reply.failure() != null) {
            throw exception(reply.failure());
        }
        return reply.answer();
    }

    static LograftException exception(Failure failure) {
        return new LograftException(failure.code(), failure.message());
    }
}
