package io.lograft.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.ConsumerRecord;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.Failure;
import io.lograft.proto.v1.SubscribeRequest;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** A reader that does in each poll what the test wants next, in order; records wait while it is paused. */
final class FakeReader implements SubscribeStreamReader {
    private static final List<ConsumerRecord> NOTHING = List.of();

    private final LinkedBlockingQueue<Commit> commits = new LinkedBlockingQueue<>();
    private final ArrayDeque<Supplier<List<ConsumerRecord>>> steps = new ArrayDeque<>();
    private final ArrayDeque<List<ConsumerRecord>> records = new ArrayDeque<>();
    private final CountDownLatch paused = new CountDownLatch(1);
    private final CountDownLatch resumed = new CountDownLatch(1);
    private final CountDownLatch givenUp = new CountDownLatch(1);
    private final AtomicBoolean isMemoryWanted = new AtomicBoolean();
    private final LinkedBlockingQueue<List<ConsumerRecord>> holds = new LinkedBlockingQueue<>();
    private final LinkedBlockingQueue<Collection<TopicPartition>> resumptions = new LinkedBlockingQueue<>();
    private AssignmentListener partitions;
    private boolean hasEnd;
    private boolean isPaused;
    private int pauseCount;
    private boolean isWoken;
    private volatile boolean isGivingUp;
    private volatile boolean isOpen;
    private volatile TopicId topicId = new TopicId(1, 1);

    /** A commit whose outcome the test decides. */
    record Commit(Map<TopicPartition, Long> offsets, CompletableFuture<Failure> outcome) {}

    FakeReader madeFor(SubscribeRequest.Start start) {
        assertThat(start.getCreditBytes()).isPositive();
        isOpen = true;
        return this;
    }

    synchronized void give(ConsumerRecord... next) {
        records.add(List.of(next));
        notifyAll();
    }

    void come(Map<TopicPartition, Long> offsets) {
        inPoll(() -> {
            partitions.assigned(offsets);
            return NOTHING;
        });
    }

    void revoke(Set<TopicPartition> going) {
        revokeOnce(going, () -> {});
    }

    /** Revokes after something else happened, on the same thread. */
    void revokeOnce(Set<TopicPartition> going, Runnable before) {
        inPoll(() -> {
            before.run();
            isGivingUp = true;
            partitions.revoked(going);
            givenUp.countDown();
            return NOTHING;
        });
    }

    void lose(Set<TopicPartition> gone) {
        inPoll(() -> {
            partitions.lost(gone);
            return NOTHING;
        });
    }

    void fail(LograftException failure) {
        inPoll(() -> {
            throw failure;
        });
    }

    private synchronized void inPoll(Supplier<List<ConsumerRecord>> step) {
        steps.add(step);
        notifyAll();
    }

    Commit nextCommit() throws InterruptedException {
        Commit next = commits.poll(10, TimeUnit.SECONDS);
        assertThat(next).isNotNull();
        return next;
    }

    void awaitPause() throws InterruptedException {
        assertThat(paused.await(10, TimeUnit.SECONDS)).isTrue();
    }

    void awaitResume() throws InterruptedException {
        assertThat(resumed.await(10, TimeUnit.SECONDS)).isTrue();
    }

    boolean isGivingUp() {
        return isGivingUp && givenUp.getCount() > 0;
    }

    void awaitGivenUp() throws InterruptedException {
        assertThat(givenUp.await(10, TimeUnit.SECONDS)).isTrue();
    }

    boolean isOpen() {
        return isOpen;
    }

    @Override
    public synchronized void begin(AssignmentListener listener) {
        partitions = listener;
    }

    @Override
    public List<ConsumerRecord> poll(long waitMs) {
        Supplier<List<ConsumerRecord>> step = next(waitMs);
        return step.get();
    }

    private synchronized Supplier<List<ConsumerRecord>> next(long waitMs) {
        long deadlineNs = System.nanoTime() + waitMs * 1_000_000;
        try {
            for (long leftMs = waitMs; leftMs > 0 && !isWoken; leftMs = (deadlineNs - System.nanoTime()) / 1_000_000) {
                if (!steps.isEmpty()) {
                    return steps.poll();
                }
                if (!records.isEmpty() && !isPaused) {
                    List<ConsumerRecord> polled = records.poll();
                    return () -> polled;
                }
                wait(leftMs);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        isWoken = false;
        return () -> NOTHING;
    }

    /** Another topic has the name of all partitions from now on. */
    void recreateTopic() {
        topicId = new TopicId(2, 2);
    }

    @Override
    public Optional<TopicId> topicId(TopicPartition partition) {
        return Optional.of(topicId);
    }

    @Override
    public synchronized void pause(Collection<TopicPartition> which) {
        isPaused = true;
        pauseCount++;
        paused.countDown();
    }

    synchronized int pauseCount() {
        return pauseCount;
    }

    @Override
    public synchronized void resume(Collection<TopicPartition> which) {
        isPaused = false;
        resumed.countDown();
        if (!which.isEmpty()) {
            resumptions.add(which);
        }
    }

    @Override
    public void hold(Collection<TopicPartition> which, Collection<ConsumerRecord> dropped) {
        holds.add(List.copyOf(dropped));
    }

    /** Returns the records that the next pause of the client has given back. */
    List<ConsumerRecord> nextHold() throws InterruptedException {
        return holds.poll(10, TimeUnit.SECONDS);
    }

    /** Returns the partitions that were resumed next, ignoring calls without any. */
    Collection<TopicPartition> nextResumed() throws InterruptedException {
        return resumptions.poll(10, TimeUnit.SECONDS);
    }

    @Override
    public Map<TopicPartition, Long> seek(Map<TopicPartition, SubscribeRequest.SeekTarget> targets) {
        if (targets.values().stream().anyMatch(SubscribeRequest.SeekTarget::hasTimestampMs)) {
            throw new LograftException(ErrorCode.LEADER_NOT_AVAILABLE, "no leader answers the lookup");
        }
        Map<TopicPartition, Long> offsets = new HashMap<>();
        targets.forEach((partition, target) -> offsets.put(partition, target.getOffset()));
        return offsets;
    }

    @Override
    public synchronized boolean isAtEnd() {
        return hasEnd && records.isEmpty() && steps.isEmpty();
    }

    /** The records that were given so far are the last ones. */
    synchronized void end() {
        hasEnd = true;
    }

    /** Another reader lacks memory. */
    void wantMemory() {
        isMemoryWanted.set(true);
    }

    @Override
    public boolean isMemoryWanted() {
        return isMemoryWanted.getAndSet(false);
    }

    @Override
    public synchronized void pauseAndRewind(Collection<ConsumerRecord> dropped) {
        records.addFirst(List.copyOf(dropped));
        pause(List.of());
    }

    @Override
    public CompletableFuture<Failure> commit(Map<TopicPartition, Long> offsets) {
        CompletableFuture<Failure> outcome = new CompletableFuture<>();
        commits.add(new Commit(offsets, outcome));
        return outcome;
    }

    @Override
    public synchronized void wakeUp() {
        isWoken = true;
        notifyAll();
    }

    @Override
    public void close() {
        isOpen = false;
    }
}
