package io.lograft.bench.wide;

import io.lograft.bench.cluster.BenchWait;
import io.lograft.bench.load.BenchClientAdapter;
import io.lograft.bench.load.KafkaLoadDriver;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.KafkaConsumer;

/** The members of one consumer group, each of which polls on its own thread. */
final class GroupMembers implements Closeable {
    private final KafkaLoadDriver client;
    private final String topic;
    private final Map<String, Object> settings;
    private final Deque<Member> members = new ArrayDeque<>();

    /** A member, with the number of partitions that it had after its last poll. */
    private record Member(AtomicInteger partitions, AtomicBoolean isLeaving, FutureTask<Void> task) {}

    GroupMembers(KafkaLoadDriver client, String topic, Map<String, Object> settings) {
        this.client = client;
        this.topic = topic;
        this.settings = settings;
    }

    void add() {
        AtomicInteger partitions = new AtomicInteger();
        AtomicBoolean isLeaving = new AtomicBoolean();
        FutureTask<Void> task = new FutureTask<>(() -> {
            try (KafkaConsumer<byte[], byte[]> consumer = client.consumer(settings)) {
                consumer.subscribe(List.of(topic));
                while (!isLeaving.get()) {
                    consumer.poll(BenchClientAdapter.POLL);
                    partitions.set(consumer.assignment().size());
                }
            }
            return null;
        });
        members.add(new Member(partitions, isLeaving, task));
        Thread.ofPlatform().daemon().start(task);
    }

    /** Closes the oldest member, and then starts a new one. */
    void restartOne() throws InterruptedException, ExecutionException {
        Member oldest = members.remove();
        oldest.isLeaving.set(true);
        oldest.task.get();
        add();
    }

    /** Waits until each member has so many partitions. */
    void awaitEach(int partitions) throws Exception {
        BenchWait.await(
                "each member has " + partitions + " partitions",
                () -> members.stream().allMatch(member -> {
                    if (member.task.isDone()) {
                        throw new IllegalStateException("a member has failed", member.task.exceptionNow());
                    }
                    return member.partitions.get() == partitions;
                }));
    }

    @Override
    public void close() throws IOException {
        members.forEach(member -> member.isLeaving.set(true));
        try {
            for (Member member : members) {
                member.task.get();
            }
        } catch (ExecutionException | InterruptedException e) {
            throw new IOException("a member has not closed", e);
        }
    }
}
