package io.lograft.client.transport;

import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.ClientTopicIncarnation;
import io.lograft.client.core.produce.NamedProducerFailureTracker;
import io.lograft.client.core.produce.PartitionSenderEffect;
import io.lograft.client.core.produce.PartitionSenderEvent;
import io.lograft.client.core.produce.ProducerBatch;
import io.lograft.client.core.produce.ProducerBatchAck;
import io.lograft.client.core.produce.ProducerIdentity;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.ProduceResult;
import io.lograft.wire.ErrorCodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the network I/O of one SDK producer. It runs a {@code PartitionSender} for each partition, and keeps a stream to
 * each leader. It feeds responses, stream failures, metadata and timers back to the senders. Public methods are
 * thread-safe; the rest runs on the client loop.
 */
public final class ProducerRuntime {
    private static final Logger LOG = LoggerFactory.getLogger(ProducerRuntime.class);
    private static final long WARN_AGAIN_MS = 60_000;
    private static final long FINISH_MS_MIN = 2_000;

    /** With acks=none, the last batches may still wait for a route to their broker when the producer is closed. */
    private static final long FINISH_MS_MAX = 30_000;

    private final ClientLoop loop;
    private final ClientMetadataUpdater metadata;
    private final ClientConnectionPool connections;
    private final ProducerRuntimeSettings settings;
    private final ClientMetricsObservers observers;
    private final ProducerBufferMemory memory;
    private final ClientProducerIdProvider identities;
    private final Map<String, ProducerTopicWriters> topics = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<ProducerPartitionWriter> woken = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isWakeScheduled = new AtomicBoolean();
    private final AtomicInteger writerCount = new AtomicInteger();
    private final AtomicBoolean isBufferFullScheduled = new AtomicBoolean();
    private final Consumer<ClientMetadataSnapshot> onView = this::onView;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private final Map<Integer, ProduceStream> streams = new HashMap<>();
    /** With acks=none, the streams that take no more batches, and whose end shows that the broker has them all. */
    private final Set<ProduceStream> finishing = new LinkedHashSet<>();

    private final List<ProducerPartitionWriter> writers = new ArrayList<>();

    /** The partitions that have opened a batch since the last linger ended. All are sent when the next one ends. */
    private final Set<ProducerPartitionWriter> lingering = new LinkedHashSet<>();

    private final List<Flush> flushes = new ArrayList<>();
    /** Written by the loop, and also read by the threads that create partition writers. */
    private volatile Failure closedBy;

    private long nextWarningMs = Long.MIN_VALUE;

    /** The identity of the present transaction; null for a producer without transactions. */
    private ProducerIdentity transaction;

    /**
     * The incarnation of each topic that this transaction has written to. It may not write to a later one, because
     * sequences would begin again there, and its batches would count as retries.
     */
    private final Map<TopicId, ClientTopicIncarnation> transactionTopics = new HashMap<>();

    /** A pending flush, which completes when each partition has finished this many records. */
    private record Flush(Map<ProducerPartitionWriter, Long> targets, CompletableFuture<Void> done) {}

    ProducerRuntime(
            ClientLoop loop,
            ClientMetadataUpdater metadata,
            ClientConnectionPool connections,
            ClientRpcSender calls,
            ProducerRuntimeSettings settings,
            ClientMetricsObservers observers) {
        this.loop = loop;
        this.metadata = metadata;
        this.connections = connections;
        this.settings = settings;
        this.observers = observers;
        this.memory = new ProducerBufferMemory(settings.bufferBytes());
        this.identities = new ClientProducerIdProvider(
                loop, calls, this::onIdentity, (lane, denial) -> step(lane, new PartitionSenderEvent.Aborted(denial)));
        loop.execute(() -> metadata.onChange(onView));
        metadata.start();
    }

    ProducerRuntimeSettings settings() {
        return settings;
    }

    ProducerBufferMemory memory() {
        return memory;
    }

    public ClientMetadataSnapshot view() {
        return metadata.view();
    }

    /** Returns the partition writers of a topic, or null while the topic is unknown. */
    public ProducerTopicWriters topic(String name) {
        ClientMetadataSnapshot.Topic known = metadata.view().topics().get(name);
        ProducerTopicWriters present = topics.get(name);
        if (known == null) {
            return null;
        }
        if (present != null
                && present.isValidFor(known.incarnation())
                && present.partitionCount() == known.partitions().size()) {
            return present;
        }
        Failure left = present != null
                        && !present.isValidFor(known.incarnation())
                        && settings.sender().isNamed()
                ? endOf(present)
                : null;
        // A thread that has read an older view must not replace the writers of the present incarnation.
        return topics.compute(
                name,
                (n, old) -> old != null && !old.isValidFor(known.incarnation()) && isCurrent(name, old)
                        ? old
                        : grow(known, old, left));
    }

    private boolean isCurrent(String name, ProducerTopicWriters ofTopic) {
        return ofTopic.isValidFor(metadata.view().incarnationOf(name));
    }

    /**
     * Ends the previous incarnation of a recreated or restored topic. Returns why a named producer's records failed in
     * it, or null if none did.
     */
    private Failure endOf(ProducerTopicWriters old) {
        CompletableFuture<Failure> first = new CompletableFuture<>();
        Runnable ending = () -> {
            for (ProducerPartitionWriter lane : old.all()) {
                step(lane, PartitionSenderEvent.Wake.INSTANCE);
            }
            first.complete(old.all().stream()
                    .map(lane -> lane.stoppedBy)
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(null));
        };
        if (loop.isInLoop()) {
            ending.run();
        } else {
            loop.execute(ending);
        }
        return loop.orAtEnd(first, ClientLoop.CLOSED).join();
    }

    /** Waits for memory; a failure at once on the client loop, which must not wait. */
    Failure awaitMemory(int bytes) {
        if (settings.sender().lingerMinMs() > 0 && isBufferFullScheduled.compareAndSet(false, true)) {
            loop.execute(this::onBufferFull);
        }
        return memory.await(bytes, loop.isInLoop() ? 0 : settings.blockMs());
    }

    private void onBufferFull() {
        isBufferFullScheduled.set(false);
        stepAll(PartitionSenderEvent.BufferFull.INSTANCE);
    }

    /** Returns the number of partition writers. Thread-safe. */
    public int writerCount() {
        return writerCount.get();
    }

    private ProducerTopicWriters grow(ClientMetadataSnapshot.Topic topic, ProducerTopicWriters old, Failure left) {
        boolean isSame = old != null && old.isValidFor(topic.incarnation());
        List<ProducerPartitionWriter> grown = new ArrayList<>(isSame ? old.all() : List.of());
        for (int i = grown.size(); i < topic.partitions().size(); i++) {
            ProducerPartitionWriter lane =
                    new ProducerPartitionWriter(this, new TopicPartition(topic.name(), i), topic.incarnation());
            grown.add(lane);
            loop.execute(() -> register(lane));
            if (closedBy != null) {
                lane.close(closedBy); // The loop may have ended, and never see the lane.
            }
        }
        writerCount.addAndGet(grown.size() - (old == null ? 0 : old.partitionCount()));
        return new ProducerTopicWriters(topic.incarnation(), grown, isSame ? old.stoppedBy() : left);
    }

    private void register(ProducerPartitionWriter lane) {
        writers.add(lane);
        if (closedBy != null) {
            abort(lane);
            return;
        }
        step(
                lane,
                transaction == null
                        ? PartitionSenderEvent.Wake.INSTANCE
                        : new PartitionSenderEvent.IdentityGranted(transaction));
        flushStreams();
    }

    private void abort(ProducerPartitionWriter lane) {
        lane.close(closedBy);
        step(lane, new PartitionSenderEvent.Aborted(closedBy));
    }

    /** Schedules a partition that has new work on the loop. Thread-safe. */
    void woken(ProducerPartitionWriter lane) {
        woken.add(lane);
        if (isWakeScheduled.compareAndSet(false, true)) {
            loop.execute(this::drainWoken);
        }
    }

    private void drainWoken() {
        isWakeScheduled.set(false);
        for (ProducerPartitionWriter lane = woken.poll(); lane != null; lane = woken.poll()) {
            lane.clearWoken();
            if (lingers()) {
                lingering.add(lane);
            }
            step(lane, PartitionSenderEvent.Wake.INSTANCE);
        }
        flushStreams();
    }

    private boolean lingers() {
        return settings.sender().lingerMinMs() > 0;
    }

    private void onTimer(ProducerPartitionWriter lane, long timeMs) {
        if (lingers() && lane.sender.endsLingerAt(timeMs)) {
            List<ProducerPartitionWriter> leaving = List.copyOf(lingering);
            lingering.clear();
            leaving.forEach(each -> step(each, PartitionSenderEvent.OtherLingerEnded.INSTANCE));
        }
        step(lane, PartitionSenderEvent.Wake.INSTANCE);
        flushStreams();
    }

    /** Returns the latest error from a broker for each partition whose records are stuck. */
    public CompletableFuture<Map<TopicPartition, Failure>> blockedReasons() {
        CompletableFuture<Map<TopicPartition, Failure>> found = new CompletableFuture<>();
        loop.execute(() -> {
            Map<TopicPartition, Failure> all = new HashMap<>();
            for (ProducerPartitionWriter lane : writers) {
                Failure reason = lane.sender.blockedReason();
                if (reason != null) {
                    all.put(lane.partition(), reason);
                }
            }
            found.complete(all);
        });
        return loop.orAtEnd(found, Map.of());
    }

    /** Sends everything that was added up to now, and completes once all of it is acknowledged or failed. */
    public CompletableFuture<Void> flush() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        loop.execute(() -> {
            Map<ProducerPartitionWriter, Long> targets = new HashMap<>();
            for (ProducerPartitionWriter lane : writers) {
                targets.put(lane, lane.closeOpen());
            }
            flushes.add(new Flush(targets, done));
            stepAll(PartitionSenderEvent.Wake.INSTANCE);
            completeFlushes();
        });
        return loop.orAtEnd(done, null);
    }

    /**
     * Flushes, and with acks NONE also waits until the brokers have received the batches. For that it ends the present
     * streams. The producer stays open, and later records open new streams.
     */
    public CompletableFuture<Void> drain() {
        if (settings.sender().expectsAcks()) {
            return flush();
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        flush().thenRun(() -> loop.execute(() -> finishStreams().thenRun(() -> done.complete(null))));
        return loop.orAtEnd(done, null);
    }

    private CompletableFuture<Void> finishStreams() {
        List<ProduceStream> open = List.copyOf(streams.values());
        streams.clear();
        finishing.addAll(open);
        open.forEach(ProduceStream::finish);
        return CompletableFuture.allOf(
                finishing.stream().map(ProduceStream::closed).toArray(CompletableFuture<?>[]::new));
    }

    /** Runs the action once the producer has finished closing, or its connection is closed. */
    public void whenEnded(Runnable action) {
        loop.orAtEnd(ended.copy(), null).thenRun(action);
    }

    /**
     * Fails the unacknowledged records, and ends the streams. With acks NONE, only a stream's end shows that the broker
     * has the batches, so this waits for it. The timeout is clamped to between 2 and 30 s.
     */
    public CompletableFuture<Void> close(long timeoutMs) {
        long finishMs = Math.clamp(timeoutMs, FINISH_MS_MIN, FINISH_MS_MAX);
        loop.execute(() -> onClose(finishMs));
        return loop.orAtEnd(ended, null);
    }

    /** Records that are added from now on belong to this transaction. No earlier record may still be waiting. */
    public void beginTransaction(ProducerIdentity identity) {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        loop.execute(() -> {
            transaction = identity;
            transactionTopics.clear();
            stepAll(new PartitionSenderEvent.IdentityGranted(identity));
            begun.complete(null);
        });
        // A record that is added before the senders know would leave under the former identity.
        loop.orAtEnd(begun, null).join();
    }

    /** Fails all records that are not acknowledged yet. */
    public void failWaiting(Failure failure) {
        loop.execute(() -> stepAll(new PartitionSenderEvent.Aborted(failure)));
    }

    /** Returns true once the producer has finished closing. */
    public boolean hasEnded() {
        return ended.isDone();
    }

    private void onClose(long finishMs) {
        if (closedBy != null) {
            return;
        }
        closedBy = new Failure(ErrorCode.UNAVAILABLE, "the producer is closed");
        metadata.removeListener(onView);
        identities.close();
        List.copyOf(writers).forEach(this::abort);
        completeFlushes();
        if (settings.sender().expectsAcks() || !hasStreams()) {
            end();
        } else {
            finishStreams();
            loop.schedule(this::end, finishMs);
        }
    }

    private boolean hasStreams() {
        return !streams.isEmpty() || !finishing.isEmpty();
    }

    private void end() {
        List<ProduceStream> all = new ArrayList<>(streams.values());
        all.addAll(finishing);
        all.forEach(stream -> stream.cancel("the producer is closed"));
        ended.complete(null);
    }

    private void onView(ClientMetadataSnapshot view) {
        stepAll(PartitionSenderEvent.Wake.INSTANCE);
    }

    private void onIdentity(ProducerPartitionWriter lane, ProducerIdentity identity) {
        step(lane, new PartitionSenderEvent.IdentityGranted(identity));
        flushStreams();
    }

    /** Handles the broker's result for a batch. The caller flushes the streams afterwards. */
    void onResult(ProduceStream.Sent sent, ProduceResult result) {
        ProducerPartitionWriter lane = sent.lane();
        if (result.hasLeaderHint()) {
            metadata.hint(lane.topicId(), lane.partition().partition(), result.getLeaderHint());
        }
        if (result.getTakesFirstSequence() && settings.sender().isNamed() && !lane.sender.supportsGaps()) {
            step(lane, PartitionSenderEvent.GapsSupported.INSTANCE);
        }
        if (result.hasFailure()) {
            Failure failure = ErrorCodes.read(result.getFailure())
                    .naming(lane.topicId(), lane.partition().topic());
            observers.notifyEach(observer -> observer.batchRefused(failure.code()));
            step(
                    lane,
                    new PartitionSenderEvent.Refused(
                            sent.batch(), sent.senderCorrelationId(), failure, result.getRefusedRecordCount()));
            return;
        }
        ProducerBatchAck ack = new ProducerBatchAck(
                lane.partition(),
                result.getBaseOffset(),
                result.getLeaderEpoch(),
                result.getLogAppendTimeMs(),
                result.getReplicasHolding(),
                result.getReplicasFlushed(),
                result.getDuplicate());
        step(lane, new PartitionSenderEvent.Acknowledged(sent.batch(), ack));
    }

    /** Handled as a task of its own, because a stream may end while a step is being carried out. */
    void streamClosed(ProduceStream stream, Failure failure, List<ProduceStream.Sent> unanswered) {
        loop.execute(() -> {
            if (failure.code() == ErrorCode.UNAUTHENTICATED) {
                // A broker returns this error before it reads any batch, and would return it on the next stream too.
                unanswered.forEach(sent -> step(
                        sent.lane(),
                        new PartitionSenderEvent.Refused(sent.batch(), sent.senderCorrelationId(), failure, 0)));
            }
            onUnawaited(failure);
            onStreamClosed(stream, failure);
        });
    }

    void onThrottled(int broker) {
        List.copyOf(writers).forEach(lane -> step(lane, new PartitionSenderEvent.Throttled(broker)));
    }

    /** Logs denials and overload with acks=none, because no callback can report them. */
    void onUnawaited(Failure failure) {
        if (failure.code().isDenial() || failure.code() == ErrorCode.BUSY) {
            warnIfUnacknowledged(failure);
        }
    }

    /** Logs that batches did not reach their partition, if acks=none keeps them from being sent again. */
    void warnIfUnacknowledged(Failure failure) {
        if (!settings.sender().expectsAcks() && ClientLoop.nowMs() >= nextWarningMs) {
            nextWarningMs = ClientLoop.nowMs() + WARN_AGAIN_MS;
            LOG.warn("records without acknowledgements are lost: {}", failure);
        }
    }

    private void onStreamClosed(ProduceStream stream, Failure failure) {
        streams.remove(stream.broker(), stream);
        finishing.remove(stream);
        stepAll(new PartitionSenderEvent.StreamBroken(stream.broker(), failure));
        if (closedBy != null && !hasStreams()) {
            ended.complete(null);
        }
    }

    private void stepAll(PartitionSenderEvent event) {
        for (ProducerPartitionWriter lane : List.copyOf(writers)) {
            step(lane, event);
        }
        flushStreams();
    }

    void flushStreams() {
        for (ProduceStream stream : List.copyOf(streams.values())) {
            stream.flush();
        }
    }

    @SuppressWarnings("ReferenceEquality") // A view is compared with itself only: is it another one than seen before?
    private void step(ProducerPartitionWriter lane, PartitionSenderEvent event) {
        List<PartitionSenderEffect> effects = new ArrayList<>();
        long nowMs = ClientLoop.nowMs();
        ClientMetadataSnapshot view = metadata.view();
        if (lane.seenView != view && !view.isEmpty()) {
            lane.seenView = view;
            lane.sender.on(leaderNow(lane, view), nowMs, effects);
        }
        boolean isRefused = transaction != null
                && !transactionTopics
                        .getOrDefault(lane.topicId(), lane.incarnation())
                        .equals(lane.incarnation());
        lane.sender.on(isRefused ? new PartitionSenderEvent.Aborted(deleted(lane)) : event, nowMs, effects);
        boolean isSomethingDone = false;
        for (PartitionSenderEffect effect : effects) {
            isSomethingDone |= execute(lane, effect, nowMs);
        }
        if (isSomethingDone && !flushes.isEmpty()) {
            completeFlushes();
        }
    }

    private PartitionSenderEvent leaderNow(ProducerPartitionWriter lane, ClientMetadataSnapshot view) {
        ClientMetadataSnapshot.Topic topic = view.topics().get(lane.partition().topic());
        if (topic == null || !topic.incarnation().equals(lane.incarnation())) {
            Failure gone = deleted(lane);
            lane.close(gone);
            if (writers.remove(lane)) {
                loop.execute(() -> forgetIfDeleted(lane.partition().topic()));
                identities.partitionDeleted();
            }
            lingering.remove(lane);
            return new PartitionSenderEvent.TopicGone(gone);
        }
        ClientMetadataSnapshot.Partition now =
                topic.partitions().get(lane.partition().partition());
        return new PartitionSenderEvent.LeaderIs(now.leader(), now.leaderEpoch());
    }

    private static Failure deleted(ProducerPartitionWriter lane) {
        return new Failure(ErrorCode.UNKNOWN_TOPIC, "topic " + lane.partition().topic() + " was deleted");
    }

    /** Drops a deleted topic's writers, unless they must tell a named producer's next record that earlier ones failed. */
    private void forgetIfDeleted(String name) {
        ProducerTopicWriters present = topics.get(name);
        if (present == null || isCurrent(name, present)) {
            return;
        }
        boolean blocksLaterRecords = settings.sender().isNamed() && endOf(present) != null;
        if (!blocksLaterRecords && topics.remove(name, present)) {
            writerCount.addAndGet(-present.partitionCount());
        }
    }

    /** Carries out an effect; true if it ended a batch. */
    private boolean execute(ProducerPartitionWriter lane, PartitionSenderEffect effect, long nowMs) {
        switch (effect) {
            case PartitionSenderEffect.Send send -> {
                if (transaction != null) {
                    transactionTopics.putIfAbsent(lane.topicId(), lane.incarnation());
                }
                stream(send.broker()).add(lane, send.batch(), send.leaderEpoch());
            }
            case PartitionSenderEffect.Acknowledge(ProducerBatch batch, ProducerBatchAck ack) -> {
                observers.notifyEach(observer -> observer.batchAcknowledged(
                        lane.partition().topic(),
                        batch.recordCount(),
                        batch.bytes().length,
                        Math.max(0, nowMs - batch.createdMs())));
                // This comes first, so that a thread woken by the outcome finds the partition idle.
                done(lane, batch);
                batch.acknowledge(ack);
                return true;
            }
            case PartitionSenderEffect.Fail(ProducerBatch batch, Failure failure) -> {
                if (lane.stoppedBy == null && NamedProducerFailureTracker.blocksLaterRecords(failure.code())) {
                    lane.stoppedBy = failure;
                }
                done(lane, batch);
                batch.fail(failure);
                return true;
            }
            case PartitionSenderEffect.RequestIdentity _ -> {
                // In a transaction, a partition gets its identity when it is registered.
                if (transaction == null) {
                    loop.execute(() -> identities.request(lane));
                }
            }
            case PartitionSenderEffect.WakeAt(long timeMs) ->
                loop.schedule(() -> onTimer(lane, timeMs), Math.max(1, timeMs - nowMs));
            case PartitionSenderEffect.Stop(Failure failure) -> {
                lane.stop(failure);
                lane.stoppedBy = lane.stoppedBy == null ? failure : lane.stoppedBy;
                loop.execute(() -> step(lane, PartitionSenderEvent.Wake.INSTANCE));
            }
            case PartitionSenderEffect.SuspectBroker _ -> metadata.suspectStale();
        }
        return false;
    }

    private void done(ProducerPartitionWriter lane, ProducerBatch batch) {
        lane.done(batch.recordCount());
        memory.release(batch.reservedBytes());
    }

    private void completeFlushes() {
        flushes.removeIf(flush -> {
            flush.targets().entrySet().removeIf(target -> target.getKey().doneCount() >= target.getValue());
            return flush.targets().isEmpty() && flush.done().complete(null);
        });
    }

    private ProduceStream stream(int broker) {
        ProduceStream present = streams.get(broker);
        if (present != null) {
            return present;
        }
        ProduceStream opened = new ProduceStream(this, broker, connections.channelTo(broker));
        streams.put(broker, opened);
        opened.open(loop);
        return opened;
    }
}
