package io.lograft.broker.queue.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.queue.DeadLetterHeaders;
import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.store.RedriveProgressCodec;
import io.lograft.broker.service.offset.OffsetLookupQuery;
import io.lograft.broker.service.offset.OffsetLookupResult;
import io.lograft.broker.service.read.FetchBufferPool;
import io.lograft.broker.service.read.FetchCursorState;
import io.lograft.broker.service.read.FetchStartPosition;
import io.lograft.broker.service.read.PartitionFetchCursor;
import io.lograft.model.ErrorCode;
import io.lograft.model.Isolation;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.AskAboutQueueResponse;
import io.lograft.proto.v1.QueueLetterPosition;
import io.lograft.proto.v1.QueueLettersFound;
import io.lograft.proto.v1.QueueLettersRead;
import io.lograft.record.BatchReader;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Reads the next records from a queue's dead-letter topic, so that they can be delivered again (a redrive). It runs at
 * the leader of the dead-letter partition.
 *
 * <p>Owned by: the queue's loop.
 */
final class RedriveDeadLetterReader {
    private static final int READ_BYTES = 1 << 20;
    private static final long TIMEOUT_MS = 5_000;
    private static final FetchBufferPool BUFFERS = FetchBufferPool.unpooled();

    private final QueueContext context;
    private final EventLoop loop;
    private final String queue;
    private final PartitionId partition;
    private final QueueLettersRead readRequest;
    private final CompletableFuture<AskAboutQueueResponse> result = new CompletableFuture<>();
    private final QueueLettersFound.Builder found = QueueLettersFound.newBuilder();

    /** The log end that the leader reported. Later queries require the same leader epoch. */
    private OffsetLookupResult.Found latest;

    private PartitionFetchCursor cursor;
    private long startOffset;

    RedriveDeadLetterReader(QueueContext context, EventLoop loop, AskAboutQueueRequest request) {
        this.context = context;
        this.loop = loop;
        this.queue = request.getQueue();
        this.partition = QueuePeerMessageCodec.partition(request);
        this.readRequest = request.getReadLetters();
    }

    /** Starts the read. Callable from any thread. */
    CompletableFuture<AskAboutQueueResponse> begin() {
        loop.schedule(
                TIMEOUT_MS,
                () -> refuse(
                        ErrorCode.REQUEST_TIMED_OUT, "the dead letters were not read within " + TIMEOUT_MS + " ms"));
        find(new OffsetLookupQuery.Position.Latest(), -1, end -> {
            latest = end;
            found.setEndOffset(
                    readRequest.getEndOffset() < 0 ? end.offset() : Math.min(readRequest.getEndOffset(), end.offset()));
            find(new OffsetLookupQuery.Position.Earliest(), end.leaderEpoch(), start -> findPosition(start.offset()));
        });
        return result;
    }

    private void findPosition(long logStartOffset) {
        long offsetMin = Math.max(logStartOffset, readRequest.getOffsetMin());
        QueueLetterPosition from = readRequest.getFrom();
        if (!readRequest.hasFrom() || from.getLeaderEpoch() >= latest.leaderEpoch()) {
            open(Math.max(offsetMin, from.getOffset()));
            return;
        }
        find(
                new OffsetLookupQuery.Position.EndOfEpoch(from.getLeaderEpoch()),
                latest.leaderEpoch(),
                end -> open(Math.max(
                        offsetMin,
                        end.offset() == OffsetLookupResult.NONE
                                ? from.getOffset()
                                : Math.min(from.getOffset(), end.offset()))));
    }

    private void find(OffsetLookupQuery.Position position, int leaderEpoch, Consumer<OffsetLookupResult.Found> then) {
        context.local()
                .offsets()
                .find(new OffsetLookupQuery(partition, leaderEpoch, position, Isolation.UNCOMMITTED))
                .thenAccept(finding -> loop.execute(() -> {
                    switch (finding) {
                        case OffsetLookupResult.Found offset -> then.accept(offset);
                        case OffsetLookupResult.Refused refused -> refuse(refused.code(), refused.message());
                    }
                }));
    }

    private void open(long offset) {
        startOffset = offset;
        if (offset >= found.getEndOffset()) {
            finishAtEnd();
        } else if (!result.isDone()) {
            FetchStartPosition start = new FetchStartPosition(
                    offset, latest.leaderEpoch(), -1, FetchStartPosition.Style.REQUEST, Isolation.UNCOMMITTED, "");
            cursor = context.local().reader().openBlocking(partition, start, loop, () -> loop.execute(this::read));
            read();
        }
    }

    private void read() {
        if (result.isDone()) {
            return;
        }
        boolean hasRead = cursor.poll();
        List<ByteBuffer> slices = hasRead
                ? cursor.read(READ_BYTES, Integer.MAX_VALUE, BUFFERS.loan())
                        .batchesOrNone()
                        .slices()
                : List.of();
        if (!slices.isEmpty()) {
            finish(collect(slices));
        } else if (cursor.state() instanceof FetchCursorState.Refused refused) {
            ErrorCode code = refused.why().code();
            // Retention has moved the log start meanwhile, and the next attempt begins there.
            refuse(
                    code == ErrorCode.OFFSET_OUT_OF_RANGE ? ErrorCode.BUSY : code,
                    refused.why().message());
        } else if (hasRead && !cursor.isBehind()) {
            finishAtEnd();
        } else if (hasRead) {
            loop.execute(this::read);
        }
    }

    /** Collects dead letters, and returns the position after the last record examined. */
    private DeadLetterPosition collect(List<ByteBuffer> slices) {
        DeadLetterPosition next = null;
        for (ByteBuffer slice : slices) {
            for (BatchReader reader = BatchReader.over(slice); reader.advance(); ) {
                RecordBatch batch = reader.batch();
                if (next != null && batch.header().baseOffset() >= found.getEndOffset()) {
                    return next;
                }
                next = new DeadLetterPosition(batch.header().leaderEpoch(), collect(batch));
                if (next.offset() < batch.nextOffset()) {
                    return next;
                }
            }
        }
        return next;
    }

    /** Returns the offset of the first record that it has left for later. A queue writes no letter in a transaction. */
    private long collect(RecordBatch batch) {
        if (!batch.header().isTransactional()) {
            for (RecordCursor records = batch.records(); records.advance(); ) {
                DecodedRecord record = records.record();
                if (record.offset() >= found.getEndOffset()
                        || found.getLettersCount() == QueuePartitionAdminOperation.Redrive.OFFSETS_MAX) {
                    return record.offset();
                }
                if (record.offset() >= startOffset) {
                    DeadLetterHeaders.read(queue, batch.header(), record)
                            .map(RedriveMessageCodec::message)
                            .ifPresent(found::addLetters);
                }
            }
        }
        return batch.nextOffset();
    }

    private void finishAtEnd() {
        int epoch = context.local()
                .intakes()
                .partitions()
                .find(partition)
                .map(replica -> replica.log().epochAt(found.getEndOffset() - 1))
                .filter(known -> known >= 0)
                .orElse(latest.leaderEpoch());
        finish(new DeadLetterPosition(epoch, found.getEndOffset()));
    }

    private void finish(DeadLetterPosition next) {
        end(AskAboutQueueResponse.newBuilder()
                .setLettersRead(found.setNext(RedriveProgressCodec.message(partition, next)))
                .build());
    }

    private void refuse(ErrorCode code, String message) {
        end(QueuePeerMessageCodec.refusal(code, message));
    }

    private void end(AskAboutQueueResponse response) {
        if (cursor != null) {
            cursor.close();
            cursor = null;
        }
        result.complete(response);
    }
}
