package io.lograft.client.transport;

import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.ClientTopicIncarnation;
import io.lograft.client.core.TopicReplaced;
import io.lograft.client.core.fetch.FetchCredit;
import io.lograft.client.core.fetch.LogStartOrEnd;
import io.lograft.client.core.fetch.PartitionFetcher;
import io.lograft.client.core.fetch.PartitionFetcherEffect;
import io.lograft.client.core.fetch.PartitionFetcherEvent;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.Isolation;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.FetchPosition;
import io.lograft.proto.v1.FetchRemoval;
import io.lograft.proto.v1.FetchedPartition;
import io.lograft.record.BatchReader;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.WireBytes;
import io.lograft.wire.WireIsolation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * Does the network I/O of one SDK consumer. It runs a {@code PartitionFetcher} for each partition, keeps a fetch stream
 * to each broker, and fills a buffer that the application's thread drains. The buffer is bounded, because brokers send
 * only as much as the consumer has allowed (its credit). Public methods are thread-safe; the rest runs on the client
 * loop.
 */
public final class ConsumerRuntime {
    private static final long LOOK_UP_MS = 10_000;

    private final ClientLoop loop;
    private final ClientMetadataUpdater metadata;
    private final ClientConnectionPool connections;
    private final ListOffsetsClient offsets;
    private final Settings settings;
    private final BlockingQueue<FetchedChunk> chunks = new LinkedBlockingQueue<>();
    private final Map<TopicPartition, Long> highWatermarks = new ConcurrentHashMap<>();
    private final Map<TopicPartition, Long> logStarts = new ConcurrentHashMap<>();
    private final Map<TopicPartition, Failure> readFailures = new ConcurrentHashMap<>();
    private final Consumer<ClientMetadataSnapshot> onView = this::onView;

    private final Consumer<TopicReplaced> onReplaced = this::onReplaced;
    private final AtomicBoolean hasNewTopic = new AtomicBoolean();
    private final Map<TopicPartition, PartitionState> partitionStates = new HashMap<>();
    /** The partition count of each topic that is assigned as a whole. */
    private final Map<String, Integer> watched = new HashMap<>();

    private Runnable onPartitionsAdded = () -> {};
    private Runnable onNewTopic = () -> {};
    private final Map<PartitionId, PartitionState> byId = new HashMap<>();
    private final Map<Integer, FetchStream> streams = new HashMap<>();
    private final Map<Integer, FetchCredit> credits = new HashMap<>();
    private long laneCount;
    private boolean isClosed;

    /**
     * The fetch settings of a consumer.
     *
     * @param prefetchBytes the bytes that may be in flight or buffered, over all brokers
     * @param maxPartitionBytes the maximum size of one partition's data in one response
     * @param outOfRange the reset target for an offset that is out of range; null to report the error
     * @param rack the rack whose followers are preferred to leaders elsewhere; empty for none
     */
    public record Settings(
            LongSupplier prefetchBytes,
            int maxPartitionBytes,
            LogStartOrEnd outOfRange,
            LongPredicate takeMemory,
            Isolation isolation,
            String rack) {}

    /** One partition being read, in one incarnation of its topic. */
    private static final class PartitionState {
        private final TopicPartition partition;
        private final ClientTopicIncarnation incarnation;
        private final PartitionFetcher reader;
        private ClientMetadataSnapshot seenView;
        private boolean isRemoved;
        private long generation;
        private LongConsumer onPositioned = offset -> {};

        private PartitionState(
                TopicPartition partition,
                ClientTopicIncarnation incarnation,
                LogStartOrEnd outOfRange,
                long firstNumber) {
            this.partition = partition;
            this.incarnation = incarnation;
            this.reader = new PartitionFetcher(outOfRange, firstNumber);
        }

        private PartitionId id() {
            return new PartitionId(incarnation.id(), partition.partition());
        }

        private void reportPosition(long offset) {
            LongConsumer callback = onPositioned;
            onPositioned = at -> {};
            callback.accept(offset);
        }
    }

    ConsumerRuntime(
            ClientLoop loop,
            ClientMetadataUpdater metadata,
            ClientConnectionPool connections,
            ListOffsetsClient offsets,
            Settings settings) {
        this.loop = loop;
        this.metadata = metadata;
        this.connections = connections;
        this.offsets = offsets;
        this.settings = settings;
        loop.execute(() -> {
            metadata.onChange(onView);
            metadata.onTopicReplaced(onReplaced);
        });
        metadata.start();
    }

    /** The fetched chunks, in order per partition. */
    public BlockingQueue<FetchedChunk> chunks() {
        return chunks;
    }

    /** The newest high watermark received, -1 for none. */
    public long highWatermark(TopicPartition partition) {
        return highWatermarks.getOrDefault(partition, -1L);
    }

    /** The newest log start received, 0 for none. */
    public long logStart(TopicPartition partition) {
        return logStarts.getOrDefault(partition, 0L);
    }

    public OffsetGaps gaps(TopicPartition partition) {
        return metadata.view().gapsOf(partition);
    }

    /** Why the partition's next records cannot be read, although the consumer keeps retrying. */
    public Optional<Failure> readFailure(TopicPartition partition) {
        return Optional.ofNullable(readFailures.get(partition));
    }

    /**
     * Runs {@code onAdded} on the client loop when one of these topics gains partitions. Replaces any earlier
     * registration.
     */
    public void watch(Set<String> topics, Runnable onAdded) {
        loop.execute(() -> {
            watched.clear();
            topics.forEach(topic -> watched.put(topic, partitionCount(metadata.view(), topic)));
            onPartitionsAdded = onAdded;
        });
    }

    /** Returns the incarnation of the topic that has this partition now, or null if there is none. */
    public ClientTopicIncarnation incarnationOf(TopicPartition partition) {
        return metadata.view().incarnationOf(partition);
    }

    /** Runs {@code listener} on the client loop when {@link #takeNewTopic} has become true. */
    public void onNewTopic(Runnable listener) {
        loop.execute(() -> onNewTopic = listener);
    }

    /** Returns true if a topic was created or restored since the last call. */
    public boolean takeNewTopic() {
        return hasNewTopic.get() && hasNewTopic.getAndSet(false);
    }

    /**
     * Sends an event to a partition's fetcher. If the partition's topic is not in this incarnation, now or later, a
     * chunk reports UNKNOWN_TOPIC.
     *
     * @param generation marks the resulting chunks
     * @param onPositioned gets the offset on the client loop, if the event causes an offset lookup
     */
    public void send(
            TopicPartition partition,
            ClientTopicIncarnation incarnation,
            PartitionFetcherEvent event,
            long generation,
            LongConsumer onPositioned) {
        loop.execute(() -> {
            if (!isClosed) {
                PartitionState state = partitionStates.computeIfAbsent(
                        partition, p -> new PartitionState(p, incarnation, settings.outOfRange(), ++laneCount << 32));
                state.generation = generation;
                state.onPositioned = onPositioned;
                step(state, event);
                flushStreams();
            }
        });
    }

    /** Stops fetching the partition. */
    public void remove(TopicPartition partition) {
        loop.execute(() -> {
            PartitionState state = partitionStates.get(partition);
            if (state != null) {
                remove(state);
                flushStreams();
            }
        });
    }

    private void remove(PartitionState state) {
        List<PartitionFetcherEffect> effects = new ArrayList<>();
        long nowMs = ClientLoop.nowMs();
        state.reader.on(PartitionFetcherEvent.Pause.INSTANCE, nowMs, effects);
        effects.forEach(effect -> execute(state, effect, nowMs));
        partitionStates.remove(state.partition);
        byId.remove(state.id(), state);
        readFailures.remove(state.partition);
        state.isRemoved = true;
    }

    /** Returns credit to these brokers for data that the application has consumed. */
    public void consumed(Map<Integer, Long> bytesByBroker) {
        Map<Integer, Long> bytes = Map.copyOf(bytesByBroker);
        loop.execute(() -> {
            bytes.forEach(this::consumed);
            flushStreams();
        });
    }

    /** Ends all sessions. */
    public void close() {
        loop.execute(() -> {
            isClosed = true;
            metadata.removeListener(onView);
            metadata.removeReplacementListener(onReplaced);
            partitionStates.clear();
            byId.clear();
            List.copyOf(streams.values()).forEach(stream -> stream.cancel("the consumer is closed"));
        });
    }

    private void consumed(int broker, long bytes) {
        FetchStream stream = streams.get(broker);
        if (stream != null) {
            stream.consumed(bytes);
        } else if (credits.containsKey(broker)) {
            credits.get(broker).consumed(bytes);
        }
    }

    private void onReplaced(TopicReplaced event) {
        if (event.former() != null) {
            highWatermarks.keySet().removeIf(partition -> partition.topic().equals(event.name()));
            logStarts.keySet().removeIf(partition -> partition.topic().equals(event.name()));
        }
        if (event.successor() != null && !hasNewTopic.getAndSet(true)) {
            onNewTopic.run();
        }
    }

    private void onView(ClientMetadataSnapshot view) {
        for (PartitionState state : List.copyOf(partitionStates.values())) {
            step(state, PartitionFetcherEvent.Wake.INSTANCE);
        }
        flushStreams();
        boolean isAdded = false;
        for (Map.Entry<String, Integer> topic : watched.entrySet()) {
            int count = partitionCount(view, topic.getKey());
            isAdded |= count > topic.getValue();
            topic.setValue(count);
        }
        if (isAdded) {
            onPartitionsAdded.run();
        }
    }

    private static int partitionCount(ClientMetadataSnapshot view, String topic) {
        return view.topic(topic).map(known -> known.partitions().size()).orElse(0);
    }

    /** Handles the data or the error of one partition. The caller flushes the streams afterwards. */
    void onFetched(FetchStream stream, FetchedPartition message) {
        PartitionState state = stateOf(message);
        if (state == null || state.reader.number() != message.getNumber()) {
            stream.consumed(message.getRecords().size());
            return;
        }
        if (message.hasLeaderHint()) {
            metadata.hint(state.incarnation.id(), state.partition.partition(), message.getLeaderHint());
        }
        if (message.hasFailure()) {
            Failure failure =
                    ErrorCodes.read(message.getFailure()).naming(state.incarnation.id(), state.partition.topic());
            step(state, new PartitionFetcherEvent.Refused(message.getNumber(), failure));
            return;
        }
        highWatermarks.merge(state.partition, message.getHighWatermark(), Math::max);
        logStarts.merge(state.partition, message.getLogStartOffset(), Math::max);
        if (!message.getRecords().isEmpty()) {
            onRecords(stream, state, message);
        }
    }

    private void onRecords(FetchStream stream, PartitionState state, FetchedPartition message) {
        ByteBuffer records = WireBytes.take(message.getRecords());
        if (!settings.takeMemory().test(records.capacity())) {
            stream.consumed(records.capacity());
            chunks.add(new FetchedChunk(state.partition, state.generation, null, -1, -1, FetchedChunk.NO_MEMORY));
            step(state, PartitionFetcherEvent.Pause.INSTANCE);
            return;
        }
        BatchReader batches = BatchReader.over(records);
        long nextOffset = -1;
        int lastEpoch = -1;
        while (batches.advance()) {
            nextOffset = batches.batch().nextOffset();
            lastEpoch = batches.batch().leaderEpoch();
        }
        chunks.add(new FetchedChunk(state.partition, state.generation, records, stream.broker(), -1, null));
        if (batches.fault().isPresent() || nextOffset < 0) {
            // The application's thread finds and reports the same fault. Fetching resumes when it seeks.
            step(state, PartitionFetcherEvent.Pause.INSTANCE);
        } else {
            step(state, new PartitionFetcherEvent.Fetched(message.getNumber(), nextOffset, lastEpoch));
        }
    }

    private PartitionState stateOf(FetchedPartition message) {
        return byId.get(new PartitionId(WireBytes.topicId(message.getTopicId()), message.getPartition()));
    }

    void streamClosed(FetchStream stream, Failure failure) {
        loop.execute(() -> {
            streams.remove(stream.broker(), stream);
            Failure named = failure.withPrefix("broker " + stream.broker() + ": ");
            for (PartitionState state : List.copyOf(partitionStates.values())) {
                if (failure.code().isDenial() && state.reader.readsAt(stream.broker())) {
                    step(state, new PartitionFetcherEvent.Refused(state.reader.number(), failure));
                }
                step(state, new PartitionFetcherEvent.StreamBroken(stream.broker(), named));
            }
            flushStreams();
        });
    }

    void flushStreams() {
        List.copyOf(streams.values()).forEach(FetchStream::flush);
    }

    @SuppressWarnings("ReferenceEquality") // A view is compared with itself only: is it another one than seen before?
    private void step(PartitionState state, PartitionFetcherEvent event) {
        if (state.isRemoved) {
            return;
        }
        List<PartitionFetcherEffect> effects = new ArrayList<>();
        long nowMs = ClientLoop.nowMs();
        ClientMetadataSnapshot view = metadata.view();
        if (state.seenView != view) {
            if (!state.incarnation.equals(view.incarnationOf(state.partition))) {
                endIncarnation(state);
                return;
            }
            state.seenView = view;
            byId.put(state.id(), state);
            ClientMetadataSnapshot.Partition now = view.partition(state.partition);
            state.reader.on(
                    new PartitionFetcherEvent.LeaderIs(
                            now.leader(), now.leaderEpoch(), view.followerIn(settings.rack(), now)),
                    nowMs,
                    effects);
        }
        state.reader.on(event, nowMs, effects);
        readFailures.compute(state.partition, (partition, before) -> state.reader.readFailure(nowMs));
        effects.forEach(effect -> execute(state, effect, nowMs));
    }

    private void endIncarnation(PartitionState state) {
        // Offsets are looked up by name, so a late answer may be that of another topic.
        state.onPositioned = offset -> {};
        remove(state);
        report(state, new Failure(ErrorCode.UNKNOWN_TOPIC, "topic '" + state.partition.topic() + "' was deleted"));
    }

    private void execute(PartitionState state, PartitionFetcherEffect effect, long nowMs) {
        switch (effect) {
            case PartitionFetcherEffect.Assign assign ->
                stream(assign.broker()).next().addAssign(position(state, assign));
            case PartitionFetcherEffect.Unassign(int broker) -> {
                if (streams.containsKey(broker)) {
                    streams.get(broker)
                            .next()
                            .addRemove(FetchRemoval.newBuilder()
                                    .setTopicId(WireBytes.topicId(state.incarnation.id()))
                                    .setPartition(state.partition.partition()));
                    streams.get(broker).flush(); // An assignment that follows must not be overtaken by it.
                }
            }
            case PartitionFetcherEffect.LookUp lookUp -> lookUp(state, lookUp);
            case PartitionFetcherEffect.Positioned(long offset) -> {
                chunks.add(new FetchedChunk(state.partition, state.generation, null, -1, offset, null));
                state.reportPosition(offset);
            }
            case PartitionFetcherEffect.Report(Failure failure) -> report(state, failure);
            case PartitionFetcherEffect.WakeAt(long timeMs) ->
                loop.schedule(() -> wake(state), Math.max(1, timeMs - nowMs));
            case PartitionFetcherEffect.SuspectBroker _ -> metadata.suspectStale();
        }
    }

    private void wake(PartitionState state) {
        if (!isClosed && partitionStates.containsValue(state)) {
            step(state, PartitionFetcherEvent.Wake.INSTANCE);
            flushStreams();
        }
    }

    private void report(PartitionState state, Failure failure) {
        // The broker says where the logs diverge, but the application must also know in which partition to seek.
        Failure named = failure.code() == ErrorCode.LOG_TRUNCATED
                ? failure.withPrefix("partition " + state.partition + ": ")
                        .withDetail(Failure.PARTITION, state.partition.partition())
                : failure;
        chunks.add(new FetchedChunk(state.partition, state.generation, null, -1, -1, named));
    }

    private FetchPosition position(PartitionState state, PartitionFetcherEffect.Assign assign) {
        return FetchPosition.newBuilder()
                .setTopicId(WireBytes.topicId(state.incarnation.id()))
                .setPartition(state.partition.partition())
                .setOffset(assign.offset())
                .setCurrentLeaderEpoch(assign.leaderEpoch())
                .setLastReadEpoch(assign.lastReadEpoch())
                .setNumber(assign.number())
                .setRack(settings.rack())
                .setIsolation(WireIsolation.message(settings.isolation()))
                .build();
    }

    private void lookUp(PartitionState state, PartitionFetcherEffect.LookUp lookUp) {
        offsets.find(state.partition, lookUp.place(), settings.isolation(), LOOK_UP_MS)
                .thenAccept(reply -> {
                    if (state.isRemoved && reply.failure() == null) {
                        // The offset is still the group's start, whichever member reads the partition next.
                        state.reportPosition(reply.response());
                    }
                    if (isClosed || state.reader.number() != lookUp.number()) {
                        return;
                    }
                    if (reply.failure() == null) {
                        step(state, new PartitionFetcherEvent.Found(lookUp.number(), reply.response()));
                        flushStreams();
                    } else {
                        ErrorCode code = reply.failure().code();
                        step(state, new PartitionFetcherEvent.NotFound(lookUp.number(), reply.failure()));
                        // A retriable failure is not reported to the application.
                        if (!code.isRetriable()
                                || code == ErrorCode.UNKNOWN_TOPIC
                                || code == ErrorCode.UNKNOWN_PARTITION) {
                            report(state, reply.failure());
                        }
                        if (code.isRetriable() || PartitionFetcher.needsOperator(code)) {
                            loop.schedule(
                                    () -> lookUp(state, lookUp),
                                    code.isRetriable() ? 1 : PartitionFetcher.REPORT_AGAIN_MS);
                        }
                    }
                });
    }

    private FetchStream stream(int broker) {
        FetchStream present = streams.get(broker);
        if (present != null) {
            return present;
        }
        int brokers = Math.max(1, metadata.view().brokers().size());
        FetchCredit credit = credits.computeIfAbsent(
                broker,
                b -> new FetchCredit(() -> Math.max(1, settings.prefetchBytes().getAsLong() / brokers)));
        FetchStream opened =
                new FetchStream(this, broker, connections.channelTo(broker), credit, settings.maxPartitionBytes());
        streams.put(broker, opened);
        opened.open();
        return opened;
    }
}
