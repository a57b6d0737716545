package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.SegmentWriteBack;
import io.lograft.broker.log.io.DiskFault;
import java.io.IOException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the background work on one partition's write buffer on a flush thread, one step at a time. No acknowledgement waits
 * for it. Owned by: partition loop.
 */
final class PartitionWriteBackScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionWriteBackScheduler.class);

    private final ReplicaContext partition;
    private final Consumer<IOException> directoryFailed;
    private final BackgroundLogTaskLock steps = new BackgroundLogTaskLock();

    /** {@code directoryFailed} is called on the loop. */
    PartitionWriteBackScheduler(ReplicaContext partition, Consumer<IOException> directoryFailed) {
        this.partition = partition;
        this.directoryFailed = directoryFailed;
    }

    /** Begins the step that is due, unless one runs. */
    void startIfNeeded() {
        if (steps.mayBegin()) {
            partition
                    .log()
                    .beginWriteBack(partition.loopContext().writeBuffers())
                    .ifPresent(this::start);
        }
    }

    private void start(SegmentWriteBack step) {
        steps.begin();
        partition.dependencies().flushThreads().execute(() -> {
            try {
                step.run();
            } catch (IOException failed) {
                report(failed);
            }
            partition.loop().execute(() -> {
                partition.log().completeWriteBack(step);
                steps.end();
                startIfNeeded();
            });
        });
    }

    /** Any lesser fault that lasts also meets the next append or flush round, which knows what it means for the replica. */
    private void report(IOException failed) {
        if (DiskFault.of(failed) == DiskFault.DIRECTORY) {
            partition.loop().execute(() -> directoryFailed.accept(failed));
        } else {
            LOG.debug("{}: a write-back is left for later: {}", partition.name(), DiskFault.describe(failed));
        }
    }

    /** Starts no more steps, and runs the task once none is running. */
    void stop(Runnable whenIdle) {
        steps.stop(whenIdle);
    }
}
