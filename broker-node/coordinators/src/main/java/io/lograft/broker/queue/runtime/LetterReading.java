package io.lograft.broker.queue.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.queue.LetterHeaders;
import io.lograft.broker.queue.LetterPlace;
import io.lograft.broker.queue.QueueCommand;
import io.lograft.broker.queue.store.LetterPositions;
import io.lograft.broker.service.offset.OffsetFinding;
import io.lograft.broker.service.offset.OffsetQuestion;
import io.lograft.broker.service.read.ReadBuffers;
import io.lograft.broker.service.read.ReadCursor;
import io.lograft.broker.service.read.ReadStart;
import io.lograft.model.ErrorCode;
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
 * Reads the next dead letters of a queue for a redrive, at the leader of their partition.
 *
 * <p>Owned by: the queue's loop.
 */
final class LetterReading {
    private static final int READ_BYTES = 1 << 20;
    private static final long PATIENCE_MS = 5_000;
    private static final ReadBuffers BUFFERS = ReadBuffers.unpooled();

    private final QueueContext context;
    private final EventLoop loop;
    private final String queue;
    private final PartitionId partition;
    private final QueueLettersRead asked;
    private final CompletableFuture<AskAboutQueueResponse> answer = new CompletableFuture<>();
    private final QueueLettersFound.Builder found = QueueLettersFound.newBuilder();

    /** The log end that the leader reported. Later queries require the same leader epoch. */
    private OffsetFinding.Found latest;

    private ReadCursor cursor;
    private long startOffset;

    LetterReading(QueueContext context, EventLoop loop, AskAboutQueueRequest request) {
        this.context = context;
        this.loop = loop;
        this.queue = request.getQueue();
        this.partition = QueueMessages.partition(request);
        this.asked = request.getReadLetters();
    }

    /** Starts the read. Callable from any thread. */
    CompletableFuture<AskAboutQueueResponse> begin() {
        loop.schedule(
                PATIENCE_MS,
                () -> refuse(
                        ErrorCode.REQUEST_TIMED_OUT, "the dead letters were not read within " + PATIENCE_MS + " ms"));
        find(new OffsetQuestion.Position.Latest(), -1, end -> {
            latest = end;
            found.setEndOffset(asked.getEndOffset() < 0 ? end.offset() : Math.min(asked.getEndOffset(), end.offset()));
            find(new OffsetQuestion.Position.Earliest(), end.leaderEpoch(), start -> findPosition(start.offset()));
        });
        return answer;
    }

    private void findPosition(long logStartOffset) {
        long offsetMin = Math.max(logStartOffset, asked.getOffsetMin());
        QueueLetterPosition from = asked.getFrom();
        if (!asked.hasFrom() || from.getLeaderEpoch() >= latest.leaderEpoch()) {
            open(Math.max(offsetMin, from.getOffset()));
            return;
        }
        find(
                new OffsetQuestion.Position.EndOfEpoch(from.getLeaderEpoch()),
                latest.leaderEpoch(),
                end -> open(Math.max(
                        offsetMin,
                        end.offset() == OffsetFinding.NONE
                                ? from.getOffset()
                                : Math.min(from.getOffset(), end.offset()))));
    }

    private void find(OffsetQuestion.Position position, int leaderEpoch, Consumer<OffsetFinding.Found> then) {
        var unused = context.local()
                .offsets()
                .find(new OffsetQuestion(partition, leaderEpoch, position))
                .thenAccept(finding -> loop.execute(() -> {
                    switch (finding) {
                        case OffsetFinding.Found offset -> then.accept(offset);
                        case OffsetFinding.Refused refused -> refuse(refused.code(), refused.message());
                    }
                }));
    }

    private void open(long offset) {
        startOffset = offset;
        if (offset >= found.getEndOffset()) {
            finishAtEnd();
        } else if (!answer.isDone()) {
            ReadStart start = new ReadStart(offset, latest.leaderEpoch(), -1, ReadStart.Style.REQUEST);
            cursor = context.local().reader().open(partition, start, loop, () -> loop.execute(this::read));
            read();
        }
    }

    private void read() {
        if (answer.isDone()) {
            return;
        }
        boolean hasRead = cursor.look();
        List<ByteBuffer> slices = hasRead
                ? cursor.read(READ_BYTES, Integer.MAX_VALUE, BUFFERS.loan()).slices()
                : List.of();
        if (!slices.isEmpty()) {
            finish(collect(slices));
        } else if (cursor.refusal().isPresent()) {
            ErrorCode code = cursor.refusal().get().code();
            // Retention has moved the log start meanwhile, and the next attempt begins there.
            refuse(
                    code == ErrorCode.OFFSET_OUT_OF_RANGE ? ErrorCode.BUSY : code,
                    cursor.refusal().get().message());
        } else if (hasRead && !cursor.isBehind()) {
            finishAtEnd();
        } else if (hasRead) {
            loop.execute(this::read);
        }
    }

    /** Collects dead letters, and returns the position after the last record examined. */
    private LetterPlace collect(List<ByteBuffer> slices) {
        LetterPlace next = null;
        for (ByteBuffer slice : slices) {
            for (BatchReader reader = BatchReader.over(slice); reader.advance(); ) {
                RecordBatch batch = reader.batch();
                if (next != null && batch.header().baseOffset() >= found.getEndOffset()) {
                    return next;
                }
                next = new LetterPlace(batch.header().leaderEpoch(), collect(batch));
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
                        || found.getLettersCount() == QueueCommand.Redrive.OFFSETS_MAX) {
                    return record.offset();
                }
                if (record.offset() >= startOffset) {
                    LetterHeaders.read(queue, batch.header(), record)
                            .map(RedriveMessages::message)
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
        finish(new LetterPlace(epoch, found.getEndOffset()));
    }

    private void finish(LetterPlace next) {
        end(AskAboutQueueResponse.newBuilder()
                .setLettersRead(found.setNext(LetterPositions.message(partition, next)))
                .build());
    }

    private void refuse(ErrorCode code, String message) {
        end(QueueMessages.refusal(code, message));
    }

    private void end(AskAboutQueueResponse response) {
        if (cursor != null) {
            cursor.close();
            cursor = null;
        }
        answer.complete(response);
    }
}
