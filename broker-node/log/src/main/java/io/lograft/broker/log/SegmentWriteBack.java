package io.lograft.broker.log;

import io.lograft.broker.log.buffer.BufferedLogFile;
import io.lograft.broker.log.buffer.WriteBufferPool;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;

/**
 * One step of work on a log's segment that no acknowledgement waits for. {@link PartitionLog#beginWriteBack} creates it on
 * the partition's loop, and a flush thread runs it. Whether it failed or not, it is then passed to {@link
 * PartitionLog#completeWriteBack}. It may overlap with a flush round, and with any change of the log.
 */
public final class SegmentWriteBack {
    private final BufferedLogFile file;
    private final WriteBackPolicy.Step step;
    private final WriteBufferPool pool;
    private boolean isDone;

    SegmentWriteBack(BufferedLogFile file, WriteBackPolicy.Step step, WriteBufferPool pool) {
        this.file = file;
        this.step = step;
        this.pool = pool;
    }

    /** Runs the step. A failure loses nothing that a later flush round could not write. */
    public void run() throws IOException {
        try {
            isDone = switch (step) {
                case WriteBackPolicy.Step.Reserve reserve -> file.reserve(pool, reserve.sizeBytes());
                case WriteBackPolicy.Step.Write write -> {
                    file.writeBack();
                    yield true;
                }
                case WriteBackPolicy.Step.StopBuffering stop -> {
                    file.stopBuffering();
                    yield true;
                }
            };
        } catch (ClosedChannelException segmentIsGone) {
            isDone = false;
        }
    }

    WriteBackPolicy.Step step() {
        return step;
    }

    boolean isDone() {
        return isDone;
    }
}
