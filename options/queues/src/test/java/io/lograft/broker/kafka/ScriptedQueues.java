package io.lograft.broker.kafka;

import io.lograft.broker.group.Group;
import io.lograft.broker.group.share.ShareGroup;
import io.lograft.broker.kafka.share.ShareRequests;
import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.QueueAcquireRequest;
import io.lograft.broker.queue.QueueAcquireResult;
import io.lograft.broker.queue.QueueAdminResult;
import io.lograft.broker.queue.QueueDeliverySettings;
import io.lograft.broker.queue.QueueOffsetRange;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.QueueReports;
import io.lograft.broker.queue.QueueSettleResult;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.broker.queue.QueueWorkerKind;
import io.lograft.broker.queue.service.DeadLetterTopicAuthorizer;
import io.lograft.broker.queue.service.DeadLetterTopicProvisioner;
import io.lograft.broker.queue.service.QueueOperations;
import io.lograft.broker.queue.service.ShareGroupService;
import io.lograft.broker.queue.service.WorkerSession;
import io.lograft.metadata.setting.Setting;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.QueuePartitionReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Queues that write down what the front asks of them, and answer as the test says. For one thread. */
public final class ScriptedQueues implements QueueOperations, ServedBroker.Option {
    /** Workers are numbered from 1, in the order of their opening. */
    public final List<String> calls = new ArrayList<>();

    public final List<QueueAcquireRequest> demands = new ArrayList<>();
    public final Map<Setting<?>, String> settings = new HashMap<>();
    public QueueTopics topics = new QueueTopics(ErrorCode.NONE, "", List.of(ServedBroker.TOPIC));
    public QueuePartitionReport status = QueueReports.NOT_STARTED;

    /** The answer to each demand. Without one, a demand waits until it is ended. */
    public Optional<List<QueueAcquireResult>> records = Optional.of(List.of());

    private int workerCount;

    @Override
    public void addTo(KafkaHandlerTable table, ServedBroker.Parts parts) {
        DeadLetterTopicProvisioner topics =
                new DeadLetterTopicProvisioner(parts.image(), parts.settings(), parts.topics());
        ShareRequests.addTo(
                table, new ShareGroupService(parts.groups(), this), new DeadLetterTopicAuthorizer(topics, this));
    }

    @Override
    public Group shareGroup(String groupId) {
        return new ShareGroup(groupId);
    }

    @Override
    public WorkerSession open(String queue, String member, QueueWorkerKind kind, WorkerSession.Listener listener) {
        return new Worker(++workerCount);
    }

    @Override
    public CompletableFuture<QueueAdminResult> command(
            String queue, PartitionId partition, QueuePartitionAdminOperation command) {
        calls.add(command + " " + partition.partition());
        return CompletableFuture.completedFuture(QueueAdminResult.of(status));
    }

    @Override
    public CompletableFuture<QueueTopics> topics(String queue) {
        return CompletableFuture.completedFuture(topics);
    }

    @Override
    public CompletableFuture<QueueTopics> delete(String queue, Optional<List<String>> names) {
        calls.add("delete " + names.map(Object::toString).orElse("all"));
        return topics(queue);
    }

    @Override
    public QueueDeliverySettings policy(String queue) {
        throw new AssertionError("Kafka's front reads single settings");
    }

    @Override
    public <T> T setting(String queue, Setting<T> setting) {
        return setting.read(settings.getOrDefault(setting, setting.defaultText().orElseThrow()));
    }

    private final class Worker implements WorkerSession {
        private final int number;
        private CompletableFuture<List<QueueAcquireResult>> waiting = new CompletableFuture<>();

        Worker(int number) {
            this.number = number;
        }

        @Override
        public CompletableFuture<List<QueueAcquireResult>> acquire(QueueAcquireRequest demand) {
            calls.add(number + " acquire");
            demands.add(demand);
            waiting = new CompletableFuture<>();
            records.filter(any -> !demand.partitions().isEmpty()).ifPresent(waiting::complete);
            if (demand.partitions().isEmpty()) {
                stopWaiting();
            }
            return waiting;
        }

        @Override
        public void stopWaiting() {
            waiting.complete(List.of());
        }

        @Override
        public CompletableFuture<QueueSettleResult> settle(PartitionId partition, List<QueueSettlement> settlements) {
            calls.add(number + " settle"
                    + settlements.stream()
                            .map(one -> " " + one.first() + "-" + one.last() + ":" + one.kind())
                            .collect(Collectors.joining()));
            return CompletableFuture.completedFuture(QueueSettleResult.OK);
        }

        @Override
        public CompletableFuture<Void> close() {
            calls.add(number + " close");
            stopWaiting();
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<List<PartitionId>> awaitWork(List<PartitionId> partitions, long waitMs) {
            throw new AssertionError("Kafka's clients grant no credit");
        }

        @Override
        public CompletableFuture<QueueSettleResult> reclaim(PartitionId partition, List<QueueOffsetRange> offsets) {
            throw new AssertionError("Kafka's clients reclaim no leases");
        }
    }

    @Override
    public CompletableFuture<QueueAdminResult> restoreRedrive(
            String queue, PartitionId letters, DeadLetterPosition next) {
        throw new AssertionError("no request of a client restores a queue");
    }

    @Override
    public CompletableFuture<QueueAdminResult> removeRedrivePositions(String queue) {
        throw new AssertionError("only a mirror removes the positions of redrives");
    }
}
