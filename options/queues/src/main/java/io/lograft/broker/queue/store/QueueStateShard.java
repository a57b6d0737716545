package io.lograft.broker.queue.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lograft.broker.coordinator.CoordinatorCore;
import io.lograft.broker.coordinator.CoordinatorEffectCollector;
import io.lograft.broker.coordinator.CoordinatorRecord;
import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.broker.queue.partition.QueueStateHeader;
import io.lograft.broker.queue.partition.UnfinishedQueueRecordPages;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.AskAboutQueueResponse;
import io.lograft.proto.v1.QueueHeadValue;
import io.lograft.proto.v1.QueueLetterPosition;
import io.lograft.proto.v1.QueueLoad;
import io.lograft.proto.v1.QueueLogKey;
import io.lograft.proto.v1.QueuePage;
import io.lograft.proto.v1.QueuePagesRead;
import io.lograft.proto.v1.QueuePositionsChange;
import io.lograft.proto.v1.QueueReset;
import io.lograft.proto.v1.QueueTopicEnrolment;
import io.lograft.proto.v1.QueueTopicValue;
import io.lograft.proto.v1.QueueWrite;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;

/**
 * Stores queue state in one partition of {@code __share_group_state}, like a shard of Kafka's share coordinator. Each
 * load or reset issues a new fencing token, and only writes with the newest one are accepted. Every response waits
 * until all earlier changes are committed.
 *
 * <p>Owned by: the shard's loop.
 */
public final class QueueStateShard implements CoordinatorCore<AskAboutQueueRequest, AskAboutQueueResponse> {
    private static final int READ_BYTES = 1 << 20;
    private static final long REMIND_EVERY_MS = 5_000;
    private static final long REMIND_ALL_EVERY_MS = 60_000;

    /** The most unfinished records that a backup lists for all queues of this shard together. */
    private static final int LISTED_RECORDS_MAX = 2 * UnfinishedQueueRecords.ENTRIES_MAX;

    private static final AskAboutQueueResponse DONE = AskAboutQueueResponse.getDefaultInstance();

    /** Tells whether a topic that the metadata had at this index is deleted. */
    public interface Deletions {
        boolean isDeleted(ByteString topicId, long metadataIndex);
    }

    /** The leaders of the partitions that queues read. A new one does not know which queues those are. */
    public interface PartitionLeaders {
        /** The partition's leader epoch in the newest metadata, or -1. */
        int epochOf(QueueLogKey key);

        /** Tells the leader that this state exists. The message may be lost. */
        void remind(QueueLogKey key);

        /**
         * Notifies the leaders of all partitions of a queue's topic, including those without state. The messages may be
         * lost.
         */
        void remindOfTopic(String queue, String topic);

        /** Returns a fingerprint that changes when the topic is recreated, or gets a new partition or leader. */
        long stampOf(String topic);
    }

    /**
     * What a queue has left to do in a partition.
     *
     * @param deadLetterEpoch if present, the partition has the queue's dead letters instead, and those before this
     *     place are redriven
     * @param lastEpoch the queue has seen no record of a later leader epoch
     */
    public record Start(
            String queue,
            PartitionId partition,
            UnfinishedQueueRecords unfinished,
            OptionalInt deadLetterEpoch,
            int lastEpoch) {

        public long offset() {
            return unfinished.startOffset();
        }
    }

    private final QueueStateRecordIndex stored = new QueueStateRecordIndex();
    private final Deletions deletions;
    private final PartitionLeaders leaders;
    private long remindAtMs;
    private long remindAllAtMs;

    /** The fingerprints of the queues' topics at the last reminder. */
    private Map<String, Long> stamps = Map.of();

    public QueueStateShard(Deletions deletions, PartitionLeaders leaders) {
        this.deletions = deletions;
        this.leaders = leaders;
    }

    @Override
    public void replay(CoordinatorRecord record) throws IOException {
        stored.apply(QueueLogKey.parseFrom(record.key()), record.value());
    }

    @Override
    public void loaded(CoordinatorEffectCollector<AskAboutQueueResponse> turn) {
        remindAtMs = turn.nowMs() + REMIND_EVERY_MS;
        remindAllAtMs = remindAtMs;
        sweep(turn);
    }

    /** Removes the state of deleted topics, and the pages that a crash during a reset has left. */
    public void sweep(CoordinatorEffectCollector<AskAboutQueueResponse> turn) {
        stored.heads().forEach((key, head) -> {
            if (deletions.isDeleted(key.getTopicId(), head.getMetadataIndex())) {
                turn.append(List.of(change(key, ByteString.EMPTY)));
            }
        });
        stored.positions().forEach((key, position) -> {
            if (deletions.isDeleted(key.getLettersTopicId(), position.getMetadataIndex())) {
                turn.append(List.of(change(key, ByteString.EMPTY)));
            }
        });
        stored.orphans().forEach(pagesKey -> removePages(pagesKey, turn));
    }

    /** Returns the start offset of each partition that a queue has started on, or has redriven dead letters from. */
    public List<Start> starts(Function<String, Optional<TopicId>> topicByName) {
        List<Start> starts = new ArrayList<>();
        int entriesMax =
                Math.min(UnfinishedQueueRecords.ENTRIES_MAX, LISTED_RECORDS_MAX / Math.max(1, stored.pagedCount()));
        stored.heads().forEach((key, head) -> {
            if (!head.getState().isEmpty()) {
                TopicId topic = TopicId.fromBytes(key.getTopicId().toByteArray());
                starts.add(startOf(key, new PartitionId(topic, key.getPartition()), head, entriesMax));
            }
        });
        stored.positions()
                .forEach((key, position) -> starts.add(new Start(
                        key.getQueue(),
                        RedriveProgressCodec.partition(position),
                        UnfinishedQueueRecords.allFrom(position.getOffset()),
                        OptionalInt.of(position.getLeaderEpoch()),
                        position.getLeaderEpoch())));
        starts.addAll(inRecreatedTopics(topicByName));
        return starts;
    }

    /** A queue reads a recreated topic whole, even if no worker has started on it yet. One partition tells a restore so. */
    private List<Start> inRecreatedTopics(Function<String, Optional<TopicId>> topicByName) {
        List<Start> starts = new ArrayList<>();
        for (String queue : stored.queuesWithTopics()) {
            stored.topics(queue)
                    .forEach((name, firstSeen) -> topicByName.apply(name).ifPresent(present -> {
                        ByteString id = ByteString.copyFrom(present.toBytes());
                        QueueLogKey first = QueueLogKey.newBuilder()
                                .setQueue(queue)
                                .setTopicId(id)
                                .build();
                        if (!id.equals(firstSeen.getTopicId())
                                && stored.head(first)
                                        .filter(head -> !head.getState().isEmpty())
                                        .isEmpty()) {
                            starts.add(new Start(
                                    queue,
                                    new PartitionId(present, 0),
                                    UnfinishedQueueRecords.allFrom(0),
                                    OptionalInt.empty(),
                                    -1));
                        }
                    }));
        }
        return starts;
    }

    private Start startOf(QueueLogKey key, PartitionId partition, QueueHeadValue head, int entriesMax) {
        Iterator<Map.Entry<Long, ByteBuffer>> pages =
                stored.pages(QueueStateRecordIndex.pagesKey(key, head)).entrySet().stream()
                        .map(page -> Map.entry(page.getKey(), page.getValue().asReadOnlyByteBuffer()))
                        .iterator();
        try {
            QueueStateHeader state = QueueStateHeader.decode(head.getState().asReadOnlyByteBuffer());
            return new Start(
                    key.getQueue(),
                    partition,
                    UnfinishedQueueRecordPages.read(state, pages, entriesMax),
                    OptionalInt.empty(),
                    state.lastEpoch() < 0 ? head.getLeaderEpoch() : state.lastEpoch());
        } catch (IllegalArgumentException | BufferUnderflowException malformed) {
            // The partition's leader reports this state. No record is known to be finished.
            return new Start(key.getQueue(), partition, UnfinishedQueueRecords.allFrom(0), OptionalInt.empty(), -1);
        }
    }

    @Override
    public void handle(
            long requestId, AskAboutQueueRequest request, CoordinatorEffectCollector<AskAboutQueueResponse> turn) {
        QueueLogKey key = QueueLogKey.newBuilder()
                .setQueue(request.getQueue())
                .setTopicId(request.getTopicId())
                .setPartition(request.getPartition())
                .build();
        AskAboutQueueResponse response = switch (request.getKindCase()) {
            case LOAD -> load(key, request.getLoad(), turn);
            case READ_PAGES -> readPages(key, request.getReadPages());
            case WRITE -> write(key, request.getWrite(), turn);
            case RESET -> reset(key, request.getReset(), turn);
            case ENROL -> registerTopic(request.getQueue(), request.getEnrol(), turn);
            case FORGET ->
                unregisterTopics(request.getQueue(), request.getForget().getNamesList(), turn);
            case CHANGE_POSITIONS -> changePositions(request.getQueue(), request.getChangePositions(), turn);
            case LIST_STATE -> listState(request.getQueue());
            case COMMAND, DEAD_LETTERS, REMINDER, CHECK_NAME, READ_LETTERS, OFFER_LETTERS, KIND_NOT_SET ->
                QueueStateRequestRouter.KIND.refusal(ErrorCode.INVALID_REQUEST, "that is no question for the store");
        };
        turn.reply(requestId, response);
    }

    private AskAboutQueueResponse load(
            QueueLogKey key, QueueLoad load, CoordinatorEffectCollector<AskAboutQueueResponse> turn) {
        Optional<QueueHeadValue> former = stored.head(key);
        if (former.isEmpty() && !load.getCreates()) {
            return DONE;
        }
        if (former.isPresent() && former.get().getLeaderEpoch() > load.getLeaderEpoch()) {
            return fenced();
        }
        long fence = stored.nextFence(turn.wallMs());
        QueueHeadValue head = former.map(QueueHeadValue::toBuilder)
                .orElseGet(() -> QueueHeadValue.newBuilder().setIncarnation(fence))
                .setLeaderEpoch(load.getLeaderEpoch())
                .setMetadataIndex(load.getMetadataIndex())
                .setFence(fence)
                .setWriteCount(0)
                .build();
        turn.append(List.of(change(key, head.toByteString())));
        return pages(key, head, 0)
                .setHead(head)
                .setFormerLeaderEpoch(formerLeaderEpoch(former.orElse(head), load))
                .build();
    }

    /** -1 if it is not known: the leader repeats a load whose answer was lost, and that load has replaced the epoch. */
    private static int formerLeaderEpoch(QueueHeadValue former, QueueLoad load) {
        boolean isRepeated = former.getLeaderEpoch() == load.getLeaderEpoch()
                && former.getWriteCount() == 0
                && former.getFence() != former.getIncarnation();
        return isRepeated ? -1 : former.getLeaderEpoch();
    }

    private AskAboutQueueResponse readPages(QueueLogKey key, QueuePagesRead read) {
        return stored.head(key)
                .filter(head -> head.getFence() == read.getFence())
                .map(head -> pages(key, head, read.getFromPage()).build())
                .orElseGet(QueueStateShard::fenced);
    }

    private AskAboutQueueResponse.Builder pages(QueueLogKey key, QueueHeadValue head, long fromPage) {
        AskAboutQueueResponse.Builder response = AskAboutQueueResponse.newBuilder();
        int bytes = 0;
        for (var page : stored.pages(QueueStateRecordIndex.pagesKey(key, head))
                .tailMap(fromPage)
                .entrySet()) {
            if (bytes >= READ_BYTES) {
                return response.setHasMorePages(true);
            }
            response.addPages(QueuePage.newBuilder().setNumber(page.getKey()).setContent(page.getValue()));
            bytes += page.getValue().size();
        }
        return response;
    }

    private AskAboutQueueResponse write(
            QueueLogKey key, QueueWrite write, CoordinatorEffectCollector<AskAboutQueueResponse> turn) {
        QueueHeadValue head = stored.head(key).orElse(null);
        if (head == null || head.getFence() != write.getFence() || write.getNumber() > head.getWriteCount() + 1) {
            return fenced();
        }
        if (write.getNumber() <= head.getWriteCount()) {
            return DONE;
        }
        QueueLogKey pagesKey = QueueStateRecordIndex.pagesKey(key, head);
        List<CoordinatorRecord> records = new ArrayList<>();
        for (QueuePage page : write.getPagesList()) {
            // A page that was opened and finished between two writes needs no tombstone.
            if (!page.getContent().isEmpty() || stored.pages(pagesKey).containsKey(page.getNumber())) {
                records.add(
                        change(pagesKey.toBuilder().setPage(page.getNumber()).build(), page.getContent()));
            }
        }
        QueueHeadValue written = head.toBuilder()
                .setWriteCount(write.getNumber())
                .setState(write.getState())
                .clearRedriven()
                .addAllRedriven(write.getRedrivenList())
                .build();
        records.add(change(key, written.toByteString()));
        turn.appendAtomically(records);
        return DONE;
    }

    private AskAboutQueueResponse reset(
            QueueLogKey key, QueueReset reset, CoordinatorEffectCollector<AskAboutQueueResponse> turn) {
        Optional<QueueHeadValue> former = stored.head(key);
        if (former.isPresent() && former.get().getLeaderEpoch() > reset.getLeaderEpoch()) {
            return fenced();
        }
        if (reset.getKeepsOwnProgress()
                && former.filter(kept -> QueueStateHeader.marksOwnProgress(
                                kept.getState().asReadOnlyByteBuffer()))
                        .isPresent()) {
            return DONE;
        }
        long fence = stored.nextFence(turn.wallMs());
        QueueHeadValue head = QueueHeadValue.newBuilder()
                .setLeaderEpoch(reset.getLeaderEpoch())
                .setMetadataIndex(reset.getMetadataIndex())
                .setFence(fence)
                .setIncarnation(fence)
                .setState(reset.getState())
                .addAllRedriven(former.filter(kept -> !reset.getDropsRedrives())
                        .map(QueueHeadValue::getRedrivenList)
                        .orElse(List.of()))
                .build();
        // Pages may need many batches, and count only with their head. So it follows the new ones, and precedes the
        // old.
        QueueLogKey pagesKey = QueueStateRecordIndex.pagesKey(key, head);
        for (QueuePage page : reset.getPagesList()) {
            turn.append(List.of(
                    change(pagesKey.toBuilder().setPage(page.getNumber()).build(), page.getContent())));
        }
        turn.append(List.of(change(key, reset.getState().isEmpty() ? ByteString.EMPTY : head.toByteString())));
        former.ifPresent(old -> removePages(QueueStateRecordIndex.pagesKey(key, old), turn));
        return DONE;
    }

    private void removePages(QueueLogKey pagesKey, CoordinatorEffectCollector<AskAboutQueueResponse> turn) {
        for (long page : List.copyOf(stored.pages(pagesKey).keySet())) {
            turn.append(List.of(change(pagesKey.toBuilder().setPage(page).build(), ByteString.EMPTY)));
        }
    }

    private AskAboutQueueResponse registerTopic(
            String queue, QueueTopicEnrolment enrolment, CoordinatorEffectCollector<AskAboutQueueResponse> turn) {
        // The queue may know the topic under the name that it had before a restore.
        QueueTopicValue firstSeen = stored.topics(queue).values().stream()
                .filter(known -> known.getTopicId().equals(enrolment.getTopic().getTopicId()))
                .findFirst()
                .orElse(enrolment.getTopic());
        if (!stored.topics(queue).containsKey(enrolment.getName())) {
            turn.append(List.of(change(topicKey(queue, enrolment.getName()), firstSeen.toByteString())));
        }
        return AskAboutQueueResponse.newBuilder()
                .setFirstSeen(stored.topics(queue).getOrDefault(enrolment.getName(), firstSeen))
                .build();
    }

    private AskAboutQueueResponse unregisterTopics(
            String queue, List<String> names, CoordinatorEffectCollector<AskAboutQueueResponse> turn) {
        for (String name : names) {
            if (stored.topics(queue).containsKey(name)) {
                turn.append(List.of(change(topicKey(queue, name), ByteString.EMPTY)));
            }
        }
        return AskAboutQueueResponse.newBuilder()
                .addAllTopicNames(stored.topics(queue).keySet())
                .putAllTopics(stored.topics(queue))
                .build();
    }

    private AskAboutQueueResponse changePositions(
            String queue, QueuePositionsChange requested, CoordinatorEffectCollector<AskAboutQueueResponse> turn) {
        if (requested.getRemoveAll()) {
            positionsOf(queue).keySet().forEach(key -> turn.append(List.of(change(key, ByteString.EMPTY))));
        }
        for (QueueLetterPosition position : requested.getAdvanceList()) {
            QueueLogKey key = QueueLogKey.newBuilder()
                    .setQueue(queue)
                    .setLettersTopicId(position.getTopicId())
                    .setPartition(position.getPartition())
                    .build();
            QueueLetterPosition former = positionsOf(queue).get(key);
            if (former == null
                    || RedriveProgressCodec.position(former).isBefore(RedriveProgressCodec.position(position))) {
                turn.append(List.of(change(key, position.toByteString())));
            }
        }
        return AskAboutQueueResponse.newBuilder()
                .addAllRedrivePositions(positionsOf(queue).values())
                .build();
    }

    private Map<QueueLogKey, QueueLetterPosition> positionsOf(String queue) {
        Map<QueueLogKey, QueueLetterPosition> positions = stored.positions();
        positions.keySet().removeIf(key -> !key.getQueue().equals(queue));
        return positions;
    }

    private AskAboutQueueResponse listState(String queue) {
        return AskAboutQueueResponse.newBuilder()
                .addAllStateKeys(stored.heads().keySet().stream()
                        .filter(key -> key.getQueue().equals(queue))
                        .toList())
                .build();
    }

    private static QueueLogKey topicKey(String queue, String name) {
        return QueueLogKey.newBuilder().setQueue(queue).setTopicName(name).build();
    }

    /** Applies a change, and returns its record. An empty value removes the key. */
    private CoordinatorRecord change(QueueLogKey key, ByteString value) {
        Optional<ByteString> present = value.isEmpty() ? Optional.empty() : Optional.of(value);
        try {
            stored.apply(key, present);
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException("the store cannot read what it has just encoded", impossible);
        }
        return new CoordinatorRecord(key.toByteString(), present);
    }

    private static AskAboutQueueResponse fenced() {
        return QueueStateRequestRouter.KIND.refusal(
                ErrorCode.FENCED_LEADER_EPOCH, "the queue's state was loaded by a later leader, reset or deleted");
    }

    /**
     * Reminds the leaders that have not loaded their state. Now and then it reminds all, as a leader may also drop a state
     * within its epoch: after a reset, or if a load fails.
     */
    @Override
    public void tick(CoordinatorEffectCollector<AskAboutQueueResponse> turn) {
        boolean isForAll = turn.nowMs() >= remindAllAtMs;
        remindAtMs = turn.nowMs() + REMIND_EVERY_MS;
        remindAllAtMs = isForAll ? turn.nowMs() + REMIND_ALL_EVERY_MS : remindAllAtMs;
        stored.heads().forEach((key, head) -> {
            if (!head.getState().isEmpty() && (isForAll || leaders.epochOf(key) > head.getLeaderEpoch())) {
                leaders.remind(key);
            }
        });
        Map<String, Long> before = stamps;
        stamps = new HashMap<>();
        for (String queue : stored.queuesWithTopics()) {
            for (String topic : stored.topics(queue).keySet()) {
                if (!stamps.computeIfAbsent(topic, leaders::stampOf).equals(before.get(topic)) || isForAll) {
                    leaders.remindOfTopic(queue, topic);
                }
            }
        }
    }

    @Override
    public long nextDeadlineMs() {
        return remindAtMs;
    }
}
