package io.lograft.client.transport.queue;

import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.TopicReplaced;
import io.lograft.client.core.queue.QueueWorkerCore;
import io.lograft.client.core.queue.QueueWorkerDecision;
import io.lograft.client.core.queue.QueueWorkerEffect;
import io.lograft.client.core.queue.QueueWorkerWarnings;
import io.lograft.client.transport.ClientLoop;
import io.lograft.client.transport.Session;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.LeaseRecordsResponse;
import io.lograft.proto.v1.LeasedRecords;
import io.lograft.proto.v1.PartitionSettled;
import io.lograft.wire.ErrorCodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs the {@link QueueWorkerCore} state machine of an SDK queue worker, and does its network I/O. The application's
 * threads take records and report their outcomes under this object's lock. The client loop applies the partition
 * leaders' responses under the same lock, and does the resulting I/O outside the lock.
 */
public final class QueueWorkerRuntime {

    /** How long a call still waits for pending leader responses after its timeout. */
    private static final long RESPONSE_GRACE_MS = 1_000;

    private static final long WARNING_CHECK_MS = 1_000;

    private final Session session;
    private final ClientQueueWorkerSettings settings;
    private final Function<Failure, RuntimeException> exceptions;
    private final QueueWorkerHeartbeatSender heartbeats;

    // Owned by: client loop.
    private final QueueLeaseStreams streams;
    private final QueueWorkerWarnings warnings;
    private final Consumer<String> onWarning;
    private final Consumer<ClientMetadataSnapshot> viewListener = this::viewChanged;
    private final Consumer<TopicReplaced> replacementListener = this::topicReplaced;
    private final Map<TopicId, String> topicNames = new HashMap<>();
    private Map<PartitionId, ClientMetadataSnapshot.Partition> leaders = Map.of();
    private long timerMs = Long.MAX_VALUE;

    // Guarded by this.
    private final QueueWorkerCore<LeasedRecord> core;
    private boolean isPollQueued;
    private boolean isStopping;
    private boolean isWoken;
    private boolean isLoopEnded;
    private int lateTakers;
    private Failure failure;

    /** Creates the runtime. {@code exceptions} converts failures for the application. */
    public QueueWorkerRuntime(
            Session session,
            ClientQueueWorkerSettings settings,
            Function<Failure, RuntimeException> exceptions,
            Consumer<String> onWarning) {
        this.session = session;
        this.settings = settings;
        this.exceptions = exceptions;
        this.onWarning = onWarning;
        this.warnings = new QueueWorkerWarnings(settings.queue());
        this.core = new QueueWorkerCore<>(
                settings.recordsMax(), ThreadLocalRandom.current().nextInt());
        this.heartbeats = new QueueWorkerHeartbeatSender(session, settings);
        this.streams = new QueueLeaseStreams(session, settings, this::received, this::ended);
    }

    // ---- the application's threads

    /** Joins the queue, and begins to follow the leaders of its topics. */
    public void start(long timeoutMs) {
        Failure refusal =
                settings.keepsLeases() ? null : heartbeats.beat(timeoutMs).join();
        if (refusal != null) {
            heartbeats.leave();
            throw exceptions.apply(refusal);
        }
        onLoop(() -> {
            session.metadata().onChange(viewListener);
            session.metadata().onTopicReplaced(replacementListener);
            viewChanged(session.metadata().view());
            warnIfDue();
        });
    }

    private void onLoop(Runnable task) {
        CompletableFuture<Void> done = session.loop().orAtEnd(new CompletableFuture<>(), null);
        session.loop().execute(() -> {
            try {
                task.run();
            } finally {
                done.complete(null);
            }
        });
        done.join();
    }

    /** Returns why some records do not come right now. */
    public List<String> currentWarnings() {
        List<String> current = new CopyOnWriteArrayList<>();
        onLoop(() -> current.addAll(warnings.current()));
        return List.copyOf(current);
    }

    public synchronized void enableAutoRenew() {
        core.enableAutoRenew();
    }

    /** Begins up to this many records. Empty after the time, after {@link #wake}, or once the worker stops. */
    public synchronized List<LeasedRecord> take(int recordsMax, long waitMs) throws InterruptedException {
        long nowMs = ClientLoop.nowMs();
        long deadlineMs = nowMs + waitMs;
        List<LeasedRecord> records = new ArrayList<>(Math.min(recordsMax, 16));
        while (true) {
            while (records.size() < recordsMax && core.hasReady()) {
                LeasedRecord next = core.next(nowMs);
                if (next != null) {
                    records.add(next);
                }
            }
            if (records.isEmpty() && failure != null) {
                throw exceptions.apply(failure);
            }
            boolean isLate = nowMs >= deadlineMs;
            long endMs = isLate && core.isRequesting(nowMs) ? deadlineMs + RESPONSE_GRACE_MS : deadlineMs;
            if (!records.isEmpty() || isStopping || isWoken || nowMs >= endMs) {
                isWoken = false;
                changed(nowMs);
                return records;
            }
            awaitRecords(recordsMax, isLate ? 1 : 0, endMs - nowMs);
            nowMs = ClientLoop.nowMs();
        }
    }

    @SuppressWarnings("WaitNotInLoop") // The caller loops.
    private synchronized void awaitRecords(int wanted, int late, long waitMs) throws InterruptedException {
        core.addDemand(wanted);
        lateTakers += late;
        try {
            changed(ClientLoop.nowMs());
            wait(waitMs);
        } finally {
            core.addDemand(-wanted);
            lateTakers -= late;
        }
    }

    /** Ends a {@link #take} that waits, or else the next one. */
    public synchronized void wake() {
        isWoken = true;
        notifyAll();
    }

    /** Settles a record. Returns false if it was already settled, or is lost. */
    public synchronized boolean settle(LeasedRecord record, QueueWorkerDecision verdict) {
        long nowMs = ClientLoop.nowMs();
        boolean isTaken = core.settle(record, verdict, nowMs);
        changed(nowMs);
        return isTaken;
    }

    /** Completes when the lease is renewed, or as the record's settlement does if that comes first. */
    public synchronized CompletableFuture<Void> renew(LeasedRecord record) {
        if (!settle(record, QueueWorkerDecision.RENEW)) {
            return record.ended;
        }
        if (record.renewed == null) {
            record.renewed = new CompletableFuture<>();
        }
        return record.renewed;
    }

    /** Each thread that gets a record wakes the next, so that a few records do not wake all. */
    private synchronized void changed(long nowMs) {
        if (isStopping || lateTakers > 0) {
            notifyAll();
        } else if (core.hasReady()) {
            notify();
        }
        if (!isPollQueued && core.needsPoll(nowMs)) {
            isPollQueued = true;
            session.loop().execute(this::poll);
        }
    }

    /** Takes no more records, and gives back those that have not begun. */
    public synchronized void stop() {
        isStopping = true;
        core.stop(ClientLoop.nowMs());
        changed(ClientLoop.nowMs());
    }

    public synchronized boolean isStopping() {
        return isStopping;
    }

    /** Waits up to this long for confirmations, and then ends the sessions, which releases the unsettled records. */
    public void close(long timeoutMs) {
        stop();
        CompletableFuture<Void> loopEnd = session.loop().orAtEnd(new CompletableFuture<>(), null);
        loopEnd.thenRun(this::loopEnded);
        awaitConfirmations(timeoutMs);
        loopEnd.cancel(false);
        onLoop(() -> {
            stopWatching();
            synchronized (this) {
                core.abandon(new Failure(ErrorCode.LEASE_LOST, "the worker was closed"), ClientLoop.nowMs());
            }
            streams.close();
            poll();
        });
        if (!settings.keepsLeases()) {
            heartbeats
                    .leave()
                    .completeOnTimeout(null, Math.max(timeoutMs, RESPONSE_GRACE_MS), TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    /**
     * Waits for pending settlements and requests. Records in flight would be charged an attempt if the session ended
     * now, and handled ones would be delivered again, so an interrupt does not end the wait.
     */
    private synchronized void awaitConfirmations(long timeoutMs) {
        long startMs = ClientLoop.nowMs();
        boolean isInterrupted = false;
        for (long nowMs = startMs; ; nowMs = ClientLoop.nowMs()) {
            long graceMs = core.isRequesting(nowMs) ? Math.min(timeoutMs, RESPONSE_GRACE_MS) : 0;
            long leftMs = startMs + (core.isConfirmed() ? graceMs : timeoutMs) - nowMs;
            if (leftMs <= 0 || isLoopEnded) {
                break;
            }
            try {
                wait(leftMs);
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** No response can come any more. */
    private synchronized void loopEnded() {
        isLoopEnded = true;
        notifyAll();
    }

    // ---- the client's loop

    private void stopWatching() {
        session.metadata().removeListener(viewListener);
        session.metadata().removeReplacementListener(replacementListener);
    }

    /**
     * Ends the leases of the former incarnation, which may have the same id. The view that follows assigns the new one.
     */
    private void topicReplaced(TopicReplaced event) {
        if (event.former() != null
                && event.successor() != null
                && settings.topics().contains(event.name())) {
            Map<PartitionId, ClientMetadataSnapshot.Partition> others = new HashMap<>(leaders);
            others.keySet()
                    .removeIf(
                            partition -> partition.topic().equals(event.former().id()));
            assign(others);
        }
    }

    private void viewChanged(ClientMetadataSnapshot view) {
        Map<PartitionId, ClientMetadataSnapshot.Partition> now = new HashMap<>();
        Map<TopicPartition, Integer> leadersByName = new HashMap<>();
        for (String name : settings.topics()) {
            view.topic(name).ifPresent(topic -> {
                topicNames.put(topic.id(), name);
                for (int number = 0; number < topic.partitions().size(); number++) {
                    // A change of the ISR alone does not touch leases.
                    ClientMetadataSnapshot.Partition led = topic.partitions().get(number);
                    leadersByName.put(new TopicPartition(name, number), led.leader());
                    now.put(
                            new PartitionId(topic.id(), number),
                            new ClientMetadataSnapshot.Partition(
                                    led.leader(), led.leaderEpoch(), List.of(), OffsetGaps.NONE));
                }
            });
        }
        List<String> missing = settings.topics().stream()
                .filter(name -> !view.isEmpty() && view.topic(name).isEmpty())
                .toList();
        warnings.assign(leadersByName, missing);
        if (!now.equals(leaders)) {
            assign(now);
        }
    }

    private void assign(Map<PartitionId, ClientMetadataSnapshot.Partition> now) {
        leaders = now;
        streams.assign(now);
        synchronized (this) {
            core.assign(now, ClientLoop.nowMs());
        }
        poll();
    }

    private void received(int leader, LeaseRecordsResponse response) {
        List<LeasedRecord> records = new ArrayList<>();
        List<LeasedRecord> unusable = new ArrayList<>();
        boolean hasFailed = false;
        for (LeasedRecords part : response.getTaken().getPartitionsList()) {
            PartitionId id = QueueWorkerProtoCodec.partition(part.getPartition());
            TopicPartition partition = new TopicPartition(topicNames.get(id.topic()), id.partition());
            Failure problem = part.hasFailure()
                    ? ErrorCodes.read(part.getFailure())
                    : new LeasedRecordDecoder(part, partition, settings.memory()).decode(records, unusable);
            if (problem != null) {
                hasFailed = true;
                onFailure(leader, problem);
            }
        }
        if (response.hasTaken() && !hasFailed) {
            warnings.answered(leader);
        }
        long nowMs = ClientLoop.nowMs();
        synchronized (this) {
            for (LeaseRecordsResponse.Lost lost : response.getLostList()) {
                core.expired(
                        leader,
                        QueueWorkerProtoCodec.partition(lost.getPartition()),
                        QueueWorkerProtoCodec.ranges(lost.getOffsetsList()),
                        nowMs);
            }
            for (PartitionSettled settled : response.getSettledList()) {
                Failure why = settled.hasFailure() ? ErrorCodes.read(settled.getFailure()) : null;
                core.settled(settled.getNumber(), why, QueueWorkerProtoCodec.ranges(settled.getLostList()), nowMs);
            }
            if (response.hasTaken()) {
                QueueWorkerCore.ResponseFlags flags = new QueueWorkerCore.ResponseFlags(
                        hasFailed, response.getTaken().getWantsIdleWorker());
                core.taken(leader, records, unusable, flags, nowMs);
            }
            if (response.getHasWork()) {
                core.hasWork(leader);
            }
        }
        poll();
    }

    private void ended(int leader, Failure why) {
        onFailure(leader, why);
        synchronized (this) {
            if (why.code().isRetriable()) {
                core.disconnected(leader, ClientLoop.nowMs());
            } else {
                // No new session would be accepted, so nothing can be settled.
                core.abandon(failure, ClientLoop.nowMs());
            }
        }
        if (!why.code().isRetriable()) {
            stopWatching();
            streams.close();
        }
        poll();
    }

    /** Handles a failure. A retriable one causes a warning if it lasts, and any other stops the worker. */
    private void onFailure(int leader, Failure problem) {
        if (!problem.code().isRetriable()) {
            Failure named = problem;
            for (Map.Entry<TopicId, String> topic : topicNames.entrySet()) {
                named = named.naming(topic.getKey(), topic.getValue());
            }
            synchronized (this) {
                failure = failure == null ? named : failure;
                stop();
            }
            return;
        }
        if (problem.code() != ErrorCode.BUSY) {
            session.metadata().suspectStale();
        }
        warnings.failed(leader, problem, ClientLoop.nowMs()).forEach(onWarning);
    }

    /** Runs once a second until the worker stops. */
    private void warnIfDue() {
        if (!isStopping()) {
            session.loop().schedule(this::warnIfDue, WARNING_CHECK_MS);
            warnings.due(ClientLoop.nowMs()).forEach(onWarning);
        }
    }

    private void poll() {
        long nowMs = ClientLoop.nowMs();
        List<QueueWorkerEffect<LeasedRecord>> effects;
        long nextMs;
        synchronized (this) {
            stopIfBroken();
            isPollQueued = false;
            effects = core.poll(nowMs);
            nextMs = core.nextPollMs(nowMs);
            changed(nowMs);
        }
        for (QueueWorkerEffect<LeasedRecord> effect : effects) {
            switch (effect) {
                case QueueWorkerEffect.Ended<LeasedRecord> ended -> end(ended.record(), ended.failure());
                case QueueWorkerEffect.Renewed<LeasedRecord> renewed -> completeRenewal(renewed.record(), null);
                case QueueWorkerEffect.Settle<LeasedRecord> settle ->
                    streams.next(settle.leader()).addSettlements(QueueWorkerProtoCodec.message(settle));
                case QueueWorkerEffect.Grant<LeasedRecord> grant ->
                    streams.next(grant.leader())
                            .setCredit(grant.records())
                            .setCompany(QueueWorkerProtoCodec.message(grant.isolation()));
            }
        }
        streams.flush();
        if (nextMs < timerMs) {
            timerMs = nextMs;
            session.loop().schedule(() -> onTimer(nextMs), Math.max(1, nextMs - nowMs));
        }
    }

    /** Makes {@link #take} throw if the core has broken an invariant. */
    private synchronized void stopIfBroken() {
        Failure violation = core.findViolation();
        if (violation != null && failure == null) {
            failure = violation;
            stop();
        }
    }

    private void onTimer(long dueMs) {
        if (dueMs == timerMs) {
            timerMs = Long.MAX_VALUE;
            poll();
        }
    }

    private void end(LeasedRecord record, Failure why) {
        if (--record.source.unendedCount == 0) {
            settings.memory().release().accept(record.source.takenBytes);
        }
        complete(record.ended, why);
        // The field is not set after the record is settled or lost, and the lock was taken since.
        if (record.renewed != null) {
            completeRenewal(record, why);
        }
    }

    private void completeRenewal(LeasedRecord record, Failure why) {
        CompletableFuture<Void> waiting;
        synchronized (this) {
            waiting = record.renewed;
            record.renewed = null;
        }
        if (waiting != null) {
            complete(waiting, why);
        }
    }

    private void complete(CompletableFuture<Void> future, Failure why) {
        if (why == null) {
            future.complete(null);
        } else {
            future.completeExceptionally(exceptions.apply(why));
        }
    }
}
