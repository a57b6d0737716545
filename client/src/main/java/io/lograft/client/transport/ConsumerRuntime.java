package io.lograft.client.transport;

import io.lograft.client.core.ClusterView;
import io.lograft.client.core.fetch.FetchCredit;
import io.lograft.client.core.fetch.LogEdge;
import io.lograft.client.core.fetch.PartitionFetcher;
import io.lograft.client.core.fetch.ReaderEffect;
import io.lograft.client.core.fetch.ReaderEvent;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.Isolation;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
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
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * The network shell of one SDK consumer. It runs a {@code PartitionFetcher} for each partition, keeps a fetch stream to
 * each broker, and fills a queue that the application's thread drains. The granted credit bounds the queue. Public
 * methods are thread-safe; the rest runs on the client loop.
 */
public final class ConsumerRuntime {
    private static final long LOOK_UP_MS = 10_000;

    private final ClientLoop loop;
    private final Metadata metadata;
    private final Connections connections;
    private final OffsetLookup offsets;
    private final Settings settings;
    private final BlockingQueue<FetchedChunk> chunks = new LinkedBlockingQueue<>();
    private final Map<TopicPartition, Long> highWatermarks = new ConcurrentHashMap<>();
    private final Map<TopicPartition, Long> logStarts = new ConcurrentHashMap<>();
    private final Map<TopicPartition, Failure> readFailures = new ConcurrentHashMap<>();
    private final Consumer<ClusterView> onView = this::onView;

    private final Map<TopicPartition, Lane> lanes = new HashMap<>();
    /** The partition count of each topic that is assigned as a whole. */
    private final Map<String, Integer> watched = new HashMap<>();

    private Runnable onPartitionsAdded = () -> {};
    private final Map<PartitionId, Lane> byId = new HashMap<>();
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
            LogEdge outOfRange,
            LongPredicate takeMemory,
            Isolation isolation,
            String rack) {}

    /** One partition being read. */
    private static final class Lane {
        private final TopicPartition partition;
        private final PartitionFetcher reader;
        private TopicId topicId;
        private ClusterView seenView;
        /** Its topic was deleted. */
        private boolean isGone;

        /** The topic was restored, and the application was notified. Its next request gets a new state. */
        private boolean isRestored;

        private boolean isRemoved;

        private long generation;
        private LongConsumer onPositioned = offset -> {};

        private Lane(TopicPartition partition, LogEdge outOfRange, long firstNumber) {
            this.partition = partition;
            this.reader = new PartitionFetcher(outOfRange, firstNumber);
        }

        private void reportPosition(long offset) {
            LongConsumer told = onPositioned;
            onPositioned = at -> {};
            told.accept(offset);
        }
    }

    ConsumerRuntime(
            ClientLoop loop, Metadata metadata, Connections connections, OffsetLookup offsets, Settings settings) {
        this.loop = loop;
        this.metadata = metadata;
        this.connections = connections;
        this.offsets = offsets;
        this.settings = settings;
        loop.execute(() -> metadata.onChange(onView));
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

    /** Sends an event to a partition's fetcher. {@code generation} marks the resulting chunks. */
    public void send(TopicPartition partition, ReaderEvent event, long generation) {
        send(partition, event, generation, offset -> {});
    }

    /**
     * Sends an event to a partition's fetcher. If it causes an offset lookup, {@code onPositioned} gets the offset on
     * the client loop.
     */
    public void send(TopicPartition partition, ReaderEvent event, long generation, LongConsumer onPositioned) {
        loop.execute(() -> {
            if (!isClosed) {
                Lane former = lanes.get(partition);
                if (former != null && former.isGone) {
                    // The application's request is meant for the topic that has the name now.
                    lanes.remove(partition);
                    byId.values().remove(former);
                }
                Lane lane =
                        lanes.computeIfAbsent(partition, p -> new Lane(p, settings.outOfRange(), ++laneCount << 32));
                lane.generation = generation;
                lane.onPositioned = onPositioned;
                step(lane, event);
                flushStreams();
            }
        });
    }

    /** Stops fetching the partition. */
    public void remove(TopicPartition partition) {
        loop.execute(() -> {
            Lane lane = lanes.get(partition);
            if (lane != null) {
                step(lane, ReaderEvent.Pause.INSTANCE);
                lanes.remove(partition);
                byId.values().remove(lane);
                readFailures.remove(partition);
                lane.isRemoved = true;
                flushStreams();
            }
        });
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
            metadata.forget(onView);
            lanes.clear();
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

    private void onView(ClusterView view) {
        for (Lane lane : List.copyOf(lanes.values())) {
            step(lane, ReaderEvent.Wake.INSTANCE);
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

    private static int partitionCount(ClusterView view, String topic) {
        return view.topic(topic).map(known -> known.partitions().size()).orElse(0);
    }

    /** Handles the data or the error of one partition. The caller flushes the streams afterwards. */
    void onFetched(FetchStream stream, FetchedPartition message) {
        Lane lane = laneOf(message);
        if (lane == null || lane.reader.number() != message.getNumber()) {
            stream.consumed(message.getRecords().size());
            return;
        }
        if (message.hasLeaderHint()) {
            metadata.hint(lane.topicId, lane.partition.partition(), message.getLeaderHint());
        }
        if (message.hasFailure()) {
            Failure failure = ErrorCodes.read(message.getFailure()).naming(lane.topicId, lane.partition.topic());
            step(lane, new ReaderEvent.Refused(message.getNumber(), failure));
            return;
        }
        highWatermarks.merge(lane.partition, message.getHighWatermark(), Math::max);
        logStarts.merge(lane.partition, message.getLogStartOffset(), Math::max);
        if (!message.getRecords().isEmpty()) {
            onRecords(stream, lane, message);
        }
    }

    private void onRecords(FetchStream stream, Lane lane, FetchedPartition message) {
        ByteBuffer records = WireBytes.take(message.getRecords());
        if (!settings.takeMemory().test(records.capacity())) {
            stream.consumed(records.capacity());
            chunks.add(new FetchedChunk(lane.partition, lane.generation, null, -1, -1, FetchedChunk.NO_MEMORY));
            step(lane, ReaderEvent.Pause.INSTANCE);
            return;
        }
        BatchReader batches = BatchReader.over(records);
        long nextOffset = -1;
        int lastEpoch = -1;
        while (batches.advance()) {
            nextOffset = batches.batch().nextOffset();
            lastEpoch = batches.batch().leaderEpoch();
        }
        chunks.add(new FetchedChunk(lane.partition, lane.generation, records, stream.broker(), -1, null));
        if (batches.fault().isPresent() || nextOffset < 0) {
            // The application's thread finds and reports the same fault. Fetching resumes when it seeks.
            step(lane, ReaderEvent.Pause.INSTANCE);
        } else {
            step(lane, new ReaderEvent.Fetched(message.getNumber(), nextOffset, lastEpoch));
        }
    }

    private Lane laneOf(FetchedPartition message) {
        return byId.get(new PartitionId(WireBytes.topicId(message.getTopicId()), message.getPartition()));
    }

    void streamClosed(FetchStream stream, Failure failure) {
        loop.execute(() -> {
            streams.remove(stream.broker(), stream);
            Failure named = failure.withPrefix("broker " + stream.broker() + ": ");
            for (Lane lane : List.copyOf(lanes.values())) {
                if (failure.code().isDenial() && lane.reader.readsAt(stream.broker())) {
                    step(lane, new ReaderEvent.Refused(lane.reader.number(), failure));
                }
                step(lane, new ReaderEvent.StreamBroken(stream.broker(), named));
            }
            flushStreams();
        });
    }

    void flushStreams() {
        List.copyOf(streams.values()).forEach(FetchStream::flush);
    }

    @SuppressWarnings("ReferenceEquality") // A view is compared with itself only: is it another one than seen before?
    private void step(Lane lane, ReaderEvent event) {
        List<ReaderEffect> effects = new ArrayList<>();
        long nowMs = ClientLoop.nowMs();
        ClusterView view = metadata.view();
        if (lane.seenView != view && !view.isEmpty()) {
            lane.seenView = view;
            updateLeader(lane, view, nowMs, effects);
        }
        lane.reader.on(event, nowMs, effects);
        readFailures.compute(lane.partition, (partition, before) -> lane.reader.readFailure(nowMs));
        effects.forEach(effect -> execute(lane, effect, nowMs));
    }

    private void updateLeader(Lane lane, ClusterView view, long nowMs, List<ReaderEffect> effects) {
        ClusterView.Topic topic = view.topics().get(lane.partition.topic());
        boolean isKnown =
                topic != null && lane.partition.partition() < topic.partitions().size();
        if (!isKnown || (lane.topicId != null && !topic.id().equals(lane.topicId))) {
            if (lane.topicId != null && !lane.isGone) {
                lane.isGone = true;
                lane.reader.on(ReaderEvent.Pause.INSTANCE, nowMs, effects);
                report(
                        lane,
                        new Failure(ErrorCode.UNKNOWN_TOPIC, "topic '" + lane.partition.topic() + "' was deleted"));
            }
            return;
        }
        if (lane.isGone && !lane.isRestored) {
            lane.isRestored = true;
            report(lane, FetchedChunk.RESTORED);
        }
        lane.topicId = topic.id();
        byId.put(new PartitionId(topic.id(), lane.partition.partition()), lane);
        ClusterView.Partition now = topic.partitions().get(lane.partition.partition());
        lane.reader.on(
                new ReaderEvent.LeaderIs(now.leader(), now.leaderEpoch(), view.followerIn(settings.rack(), now)),
                nowMs,
                effects);
    }

    private void execute(Lane lane, ReaderEffect effect, long nowMs) {
        if (effect instanceof ReaderEffect.Assign assign) {
            stream(assign.broker()).next().addAssign(position(lane, assign));
        } else if (effect instanceof ReaderEffect.Unassign unassign && streams.containsKey(unassign.broker())) {
            streams.get(unassign.broker())
                    .next()
                    .addRemove(FetchRemoval.newBuilder()
                            .setTopicId(WireBytes.topicId(lane.topicId))
                            .setPartition(lane.partition.partition()));
            streams.get(unassign.broker()).flush(); // An assignment that follows must not be overtaken by it.
        } else if (effect instanceof ReaderEffect.LookUp lookUp) {
            lookUp(lane, lookUp);
        } else if (effect instanceof ReaderEffect.Positioned positioned) {
            chunks.add(new FetchedChunk(lane.partition, lane.generation, null, -1, positioned.offset(), null));
            lane.reportPosition(positioned.offset());
        } else if (effect instanceof ReaderEffect.Report report) {
            report(lane, report.failure());
        } else if (effect instanceof ReaderEffect.WakeAt wakeAt) {
            loop.schedule(() -> wake(lane), Math.max(1, wakeAt.timeMs() - nowMs));
        } else if (effect instanceof ReaderEffect.SuspectBroker) {
            metadata.suspect();
        }
    }

    private void wake(Lane lane) {
        if (!isClosed && lanes.containsValue(lane)) {
            step(lane, ReaderEvent.Wake.INSTANCE);
            flushStreams();
        }
    }

    private void report(Lane lane, Failure failure) {
        // The broker says where the logs diverge, but the application must also know in which partition to seek.
        Failure named = failure.code() == ErrorCode.LOG_TRUNCATED
                ? failure.withPrefix("partition " + lane.partition + ": ")
                        .withDetail(Failure.PARTITION, lane.partition.partition())
                : failure;
        chunks.add(new FetchedChunk(lane.partition, lane.generation, null, -1, -1, named));
    }

    private FetchPosition position(Lane lane, ReaderEffect.Assign assign) {
        return FetchPosition.newBuilder()
                .setTopicId(WireBytes.topicId(lane.topicId))
                .setPartition(lane.partition.partition())
                .setOffset(assign.offset())
                .setCurrentLeaderEpoch(assign.leaderEpoch())
                .setLastReadEpoch(assign.lastReadEpoch())
                .setNumber(assign.number())
                .setRack(settings.rack())
                .setIsolation(WireIsolation.message(settings.isolation()))
                .build();
    }

    private void lookUp(Lane lane, ReaderEffect.LookUp lookUp) {
        offsets.find(lane.partition, lookUp.place(), settings.isolation(), LOOK_UP_MS)
                .thenAccept(reply -> {
                    if (lane.isRemoved && reply.failure() == null) {
                        // The offset is still the group's start, whichever member reads the partition next.
                        lane.reportPosition(reply.answer());
                    }
                    if (isClosed || lane.reader.number() != lookUp.number()) {
                        return;
                    }
                    if (reply.failure() == null) {
                        step(lane, new ReaderEvent.Found(lookUp.number(), reply.answer()));
                        flushStreams();
                    } else {
                        ErrorCode code = reply.failure().code();
                        step(lane, new ReaderEvent.NotFound(lookUp.number(), reply.failure()));
                        // A retriable failure is not reported to the application.
                        if (!code.isRetriable()
                                || code == ErrorCode.UNKNOWN_TOPIC
                                || code == ErrorCode.UNKNOWN_PARTITION) {
                            report(lane, reply.failure());
                        }
                        if (code.isRetriable() || code.isDenial()) {
                            loop.schedule(
                                    () -> lookUp(lane, lookUp), code.isDenial() ? PartitionFetcher.DENIAL_AGAIN_MS : 1);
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
