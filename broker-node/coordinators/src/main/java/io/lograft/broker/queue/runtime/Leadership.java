package io.lograft.broker.queue.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.broker.replica.runtime.ReadView;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.QueueTopicEnrolment;
import io.lograft.proto.v1.QueueTopicValue;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One queue's partition during one leader epoch, as the parts that work for it see it. When it ends, their timers and
 * the answers that they wait for are dropped.
 *
 * <p>Owned by: the queue's loop.
 */
final class Leadership {
    final QueueContext context;
    final String queue;
    final PartitionRuntime partition;
    final int epoch;
    final EventLoop loop;
    private boolean isOver;

    Leadership(QueueContext context, String queue, PartitionRuntime partition, int epoch, EventLoop loop) {
        this.context = context;
        this.queue = queue;
        this.partition = partition;
        this.epoch = epoch;
        this.loop = loop;
    }

    /** True while the replica is still here, and leads in this epoch. */
    boolean holds() {
        ReadView view = partition.view();
        return view.isLeader()
                && view.leaderEpoch() == epoch
                && context.local().intakes().partitions().find(partition.id()).orElse(null) == partition;
    }

    void end() {
        isOver = true;
    }

    ClusterImage image() {
        return context.image().get();
    }

    AskAboutQueueRequest.Builder question() {
        return QueueMessages.about(queue, partition.id());
    }

    <T> void when(CompletableFuture<T> answer, Consumer<T> step) {
        var unused = answer.thenAccept(value -> loop.execute(() -> unlessOver(() -> step.accept(value))));
    }

    void after(long delayMs, Runnable step) {
        loop.schedule(delayMs, () -> unlessOver(step));
    }

    private void unlessOver(Runnable step) {
        if (!isOver) {
            step.run();
        }
    }

    /** The question that makes the queue remember this partition's topic; empty if the topic is deleted. */
    Optional<AskAboutQueueRequest> enrolment() {
        return image().topic(partition.id().topic())
                .map(topic -> QueueMessages.about(queue)
                        .setEnrol(QueueTopicEnrolment.newBuilder()
                                .setName(topic.name())
                                .setTopic(QueueTopicValue.newBuilder()
                                        .setTopicId(QueueMessages.bytes(topic.id()))
                                        .setPartitionCount(topic.partitions().size())))
                        .build());
    }

    @Override
    public String toString() {
        return "queue '" + queue + "' on " + partition.name();
    }
}
