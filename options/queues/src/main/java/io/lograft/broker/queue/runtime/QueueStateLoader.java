package io.lograft.broker.queue.runtime;

import com.google.protobuf.ByteString;
import io.lograft.broker.queue.QueueScanSettings;
import io.lograft.broker.queue.partition.QueueStateHeader;
import io.lograft.broker.service.offset.OffsetLookupQuery;
import io.lograft.broker.service.offset.OffsetLookupResult;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.AskAboutQueueResponse;
import io.lograft.proto.v1.QueueHeadValue;
import io.lograft.proto.v1.QueueLoad;
import io.lograft.proto.v1.QueuePagesRead;
import io.lograft.proto.v1.QueueTopicNames;
import io.lograft.proto.v1.QueueTopicValue;
import io.lograft.proto.v1.QueueWrite;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Loads the persisted delivery state of one partition of a queue, or initializes the state if there is none. The steps:
 *
 * <ol>
 *   <li>Wait until the partition's leader knows its log end offset.
 *   <li>Request the state from the state store, which fences all former leaders, and read it page by page.
 *   <li>If there is state, find out where the log has been truncated since. Otherwise find the queue's start offset and
 *       store it, so that a failover skips no records.
 * </ol>
 *
 * <p>Owned by: the queue's loop.
 */
final class QueueStateLoader {
    private static final long RETRY_BACKOFF_MS = 50;

    /** The timeout of each step. A cluster's first load has to wait until the store's topic is created. */
    private static final long STEP_TIMEOUT_MS = 5_000;

    /**
     * The stored state of a queue partition, as its new leader has loaded it.
     *
     * @param cutOffset the offset from which previously scanned records are no longer in the log
     * @param isTakenOver true if a former leader's workers may still hold records
     */
    record Loaded(
            QueueHeadValue stored,
            QueueStateHeader head,
            SortedMap<Long, ByteBuffer> pages,
            long cutOffset,
            boolean isTakenOver) {}

    private final QueuePartitionLeadership term;
    private final boolean starts;
    private final QueueScanSettings rules;
    private final SortedMap<Long, ByteBuffer> pages = new TreeMap<>();
    private long endOffset;
    private AskAboutQueueResponse first;

    /** It ends with one call of the term: {@code loaded}, {@code absent} or {@code failed}. */
    QueueStateLoader(QueuePartitionLeadership term, boolean starts) {
        this.term = term;
        this.starts = starts;
        this.rules = term.context.settings().policy(term.image(), term.queue).rules();
    }

    void begin() {
        find(new OffsetLookupQuery.Position.Latest(), deadlineMs(), end -> {
            endOffset = end;
            QueueLoad.Builder load = QueueLoad.newBuilder()
                    .setLeaderEpoch(term.epoch)
                    .setMetadataIndex(term.image().index())
                    .setCreates(starts);
            send(term.newRequest().setLoad(load).build(), deadlineMs(), response -> {
                first = response;
                pagesRead(response);
            });
        });
    }

    private void pagesRead(AskAboutQueueResponse response) {
        response.getPagesList()
                .forEach(page -> pages.put(page.getNumber(), page.getContent().asReadOnlyByteBuffer()));
        if (response.getHasMorePages()) {
            QueuePagesRead.Builder read = QueuePagesRead.newBuilder()
                    .setFence(first.getHead().getFence())
                    .setFromPage(pages.lastKey() + 1);
            send(term.newRequest().setReadPages(read).build(), deadlineMs(), this::pagesRead);
        } else if (!first.getHead().getState().isEmpty()) {
            resume();
        } else if (starts) {
            start();
        } else {
            findFutureStart();
        }
    }

    /** Finds where the queue will start, so that its lag counts before a worker comes. Stores nothing. */
    private void findFutureStart() {
        AskAboutQueueRequest topics = QueuePeerMessageCodec.requestFor(term.queue)
                .setForget(QueueTopicNames.getDefaultInstance())
                .build();
        send(
                topics,
                deadlineMs(),
                response -> Optional.ofNullable(response.getTopicsMap()
                                .get(term.partition.topicPartition().topic()))
                        .map(this::firstPosition)
                        .filter(position -> !(position instanceof OffsetLookupQuery.Position.Latest))
                        .ifPresentOrElse(
                                position -> find(
                                        position,
                                        deadlineMs(),
                                        offset -> term.absent(OptionalLong.of(
                                                offset == OffsetLookupResult.NONE ? endOffset : offset))),
                                () -> term.absent(OptionalLong.empty())));
    }

    private boolean isAddedAfter(QueueTopicValue firstSeen) {
        PartitionId id = term.partition.id();
        return !firstSeen.getTopicId().equals(QueuePeerMessageCodec.bytes(id.topic()))
                || id.partition() >= firstSeen.getPartitionCount();
    }

    private OffsetLookupQuery.Position firstPosition(QueueTopicValue firstSeen) {
        return isAddedAfter(firstSeen)
                ? new OffsetLookupQuery.Position.Earliest()
                : term.context
                        .settings()
                        .start(
                                term.image(),
                                term.queue,
                                term.partition.id().topic(),
                                term.loop.clock().wallMs());
    }

    private void resume() {
        QueueStateHeader head;
        try {
            head = QueueStateHeader.decode(first.getHead().getState().asReadOnlyByteBuffer());
        } catch (IllegalArgumentException | BufferUnderflowException malformed) {
            term.failed(ErrorCode.STORAGE_ERROR, "its stored state cannot be decoded: " + malformed);
            return;
        }
        boolean isTakenOver = first.getFormerLeaderEpoch() != term.epoch;
        LongConsumer done = cut -> term.loaded(new Loaded(first.getHead(), head, pages, cut, isTakenOver));
        if (head.lastEpoch() < 0 || head.lastEpoch() >= term.epoch) {
            done.accept(head.next());
        } else {
            find(
                    new OffsetLookupQuery.Position.EndOfEpoch(head.lastEpoch()),
                    deadlineMs(),
                    end -> done.accept(end == OffsetLookupResult.NONE ? head.next() : end));
        }
    }

    private void start() {
        Optional<AskAboutQueueRequest> enrolment = term.topicRegistration();
        if (enrolment.isEmpty()) {
            term.failed(ErrorCode.UNKNOWN_TOPIC, "the topic is deleted");
            return;
        }
        send(enrolment.get(), deadlineMs(), response -> {
            PartitionId id = term.partition.id();
            OffsetLookupQuery.Position position = firstPosition(response.getFirstSeen());
            // A partition that is added to a topic is no new topic. A recreated topic is one, and has a partition 0.
            CompletableFuture<Void> announced = id.partition() > 0 && isAddedAfter(response.getFirstSeen())
                    ? CompletableFuture.completedFuture(null)
                    : term.context
                            .additions()
                            .added(term.queue, enrolment.get().getEnrol().getName());
            if (announced.isDone()) {
                startAt(position);
            } else {
                term.when(announced, done -> startAt(position));
            }
        });
    }

    private void startAt(OffsetLookupQuery.Position position) {
        // The end as of the first request counts: storing may take a while, and records come meanwhile.
        if (position instanceof OffsetLookupQuery.Position.Latest) {
            storeStart(endOffset);
        } else {
            find(position, deadlineMs(), offset -> storeStart(offset == OffsetLookupResult.NONE ? endOffset : offset));
        }
    }

    private void storeStart(long offset) {
        QueueStateHeader head = QueueStateHeader.at(offset, term.partition.log().epochAt(offset - 1), rules);
        QueueWrite.Builder write = QueueWrite.newBuilder()
                .setFence(first.getHead().getFence())
                .setNumber(1)
                .setState(ByteString.copyFrom(head.encode()));
        QueueHeadValue stored = first.getHead().toBuilder().setWriteCount(1).build();
        send(
                term.newRequest().setWrite(write).build(),
                deadlineMs(),
                response -> term.loaded(new Loaded(stored, head, pages, offset, false)));
    }

    private long deadlineMs() {
        return term.loop.clock().nowMs() + STEP_TIMEOUT_MS;
    }

    private void find(OffsetLookupQuery.Position position, long deadlineMs, LongConsumer then) {
        OffsetLookupQuery query = new OffsetLookupQuery(term.partition.id(), term.epoch, position, rules.isolation());
        term.when(term.context.local().offsets().find(query), finding -> {
            switch (finding) {
                case OffsetLookupResult.Found found -> then.accept(found.offset());
                case OffsetLookupResult.Refused refused -> {
                    if (!retries(refused.code(), deadlineMs, () -> find(position, deadlineMs, then))) {
                        term.failed(ErrorCode.NOT_LEADER, refused.message());
                    }
                }
            }
        });
    }

    private void send(AskAboutQueueRequest request, long deadlineMs, Consumer<AskAboutQueueResponse> then) {
        term.when(term.context.peers().sendToStore(request), response -> {
            ErrorCode code = QueuePeerMessageCodec.error(response);
            if (code == ErrorCode.NONE) {
                then.accept(response);
            } else if (code == ErrorCode.FENCED_LEADER_EPOCH) {
                term.failed(ErrorCode.NOT_LEADER, response.getFailure().getMessage());
            } else if (!retries(code, deadlineMs, () -> send(request, deadlineMs, then))) {
                term.failed(
                        code.isRetriable() ? ErrorCode.COORDINATOR_NOT_AVAILABLE : code,
                        response.getFailure().getMessage());
            }
        });
    }

    private boolean retries(ErrorCode code, long deadlineMs, Runnable again) {
        boolean retries = code.isRetriable() && term.loop.clock().nowMs() < deadlineMs;
        if (retries) {
            term.after(RETRY_BACKOFF_MS, again);
        }
        return retries;
    }
}
