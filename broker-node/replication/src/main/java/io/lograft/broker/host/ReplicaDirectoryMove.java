package io.lograft.broker.host;

import io.lograft.broker.cluster.LogDirectoryControllerLink;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.host.life.ReplicaLifecycle;
import io.lograft.broker.host.life.ReplicaLifecycleEvent;
import io.lograft.broker.host.life.ReplicaLocation;
import io.lograft.broker.log.directory.ReplicaCheckpoint;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.move.FutureReplicas;
import io.lograft.broker.log.move.ReplicaFileCopier;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.metadata.command.DirectoryAssignment;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves one replica to another log directory of the same broker.
 *
 * <pre>
 * step                                              after a crash in this step
 * 1. copy in rounds while the replica runs          the copy is deleted at the next startup
 * 2. stop the replica, copy the rest, and fsync     the copy is redundant even if complete, and is deleted
 * 3. assign the new directory in the metadata       both logs are equal; the one that the metadata names is used
 * 4. the copy becomes the replica, and the old log is deleted
 * </pre>
 *
 * <p>The replica is stopped from step 2 until the outcome of step 3 is known. If it continued in the old directory
 * while the metadata pointed to the new one, a crash would lose the records in between. If the replica is the leader,
 * the leadership moves in step 3.
 *
 * <p>Appending to both copies would avoid the pause, but would need a rule for which copy counts after a crash.
 *
 * <p>Owned by: metadata loop; files are copied on the move thread.
 */
final class ReplicaDirectoryMove {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaDirectoryMove.class);
    private static final int ROUNDS_MAX = 10;
    private static final long REST_BYTES = 4L << 20;
    private static final long RETRY_MS = 200;

    /** An operator's request. */
    record Move(
            PartitionId id,
            TopicPartition name,
            LogDirectoryRegistry.Host from,
            LogDirectoryRegistry.Host to,
            DirectoryMoveProgress progress) {}

    /** The dependencies shared by all moves of a broker. */
    record Context(
            LogDirectoryControllerLink controller,
            EventLoop loop,
            HostedReplicas replicas,
            Executor thread,
            LongSupplier bytesPerSecond,
            CountDownLatch stopped) {
        boolean isStopped() {
            return stopped.getCount() == 0;
        }
    }

    private final Move move;
    private final Context context;
    private final Consumer<MetadataCommandReply> ended;
    private ReplicaRuntime runtime;

    ReplicaDirectoryMove(Move move, Context context, Consumer<MetadataCommandReply> ended) {
        this.move = move;
        this.context = context;
        this.ended = ended;
    }

    void begin() {
        LOG.info(
                "{} is moving from {} to {}",
                move.name(),
                move.from().storage(),
                move.to().storage());
        runtime = move.from().replicas().replica(move.id()).orElse(null);
        if (runtime == null || !isRunning()) {
            ended.accept(notRunning());
            return;
        }
        if (context.replicas().requests().pending(move.id()).isPresent()) {
            ended.accept(MetadataCommandReply.refused(
                    ErrorCode.BUSY,
                    "the controller has not answered an earlier request for the directory of " + move.name()
                            + "; try again in some minutes"));
            return;
        }
        runtime.storage().holdFiles(true);
        FileIoTask.then(runtime.storage().state(), context.loop(), this::copy, failed -> cancel(refusal(failed)));
    }

    /**
     * Returns true if the replica still runs in the source directory under the same name. Topics may be renamed while a
     * move waits or copies.
     */
    private boolean isRunning() {
        return !runtime.isStopped()
                && !runtime.hasFailed()
                && context.replicas()
                        .lifecycles()
                        .find(move.name())
                        .filter(life -> life.state() == ReplicaLifecycle.State.RUNNING)
                        .flatMap(ReplicaLifecycle::location)
                        .equals(Optional.of(
                                new ReplicaLocation(move.id(), move.from().id())));
    }

    /** Copies the log while the replica runs (step 1). */
    private void copy(ReplicaCheckpoint before) {
        if (before == null) {
            ended.accept(notRunning());
            return;
        }
        FileIoTask.then(
                FileIoTask.supply(context.thread(), this::copyRounds),
                context.loop(),
                copy -> swap(copy, before),
                failed -> cancel(refusal(failed)));
    }

    private ReplicaFileCopier copyRounds() throws IOException {
        move.progress().copying(runtime.log().sizeBytes());
        DirectoryMoveRateLimiter pace =
                new DirectoryMoveRateLimiter(context.bytesPerSecond(), context.stopped(), move.progress());
        ReplicaFileCopier copy = new ReplicaFileCopier(
                new ReplicaFileCopier.Route(move.name(), move.id().topic(), filesOf(move.from()), filesOf(move.to())),
                pace);
        for (int round = 1; round <= ROUNDS_MAX; round++) {
            Map<Long, Long> segments = new LinkedHashMap<>();
            runtime.log().segments().forEach(segment -> segments.put(segment.baseOffset(), segment.sizeBytes()));
            if (copy.round(segments) <= REST_BYTES) {
                break;
            }
        }
        pace.removeLimit();
        return copy;
    }

    /** Stops the replica and completes the copy (step 2). */
    private void swap(ReplicaFileCopier copy, ReplicaCheckpoint before) {
        if (!isRunning() || context.isStopped()) {
            cancel(notRunning());
            return;
        }
        context.replicas().lifecycles().on(move.name(), new ReplicaLifecycleEvent.MoveBegan());
        CompletableFuture<Void> complete = move.from()
                .replicas()
                .release(runtime)
                .thenCompose(point -> {
                    boolean isTruncated = point.recoveryPoint().truncations()
                            != before.recoveryPoint().truncations();
                    return FileIoTask.execute(context.thread(), () -> copy.finish(isTruncated))
                            .thenCompose(copied -> move.to().replicas().copies().add(move.id(), move.name(), point));
                });
        FileIoTask.then(
                complete,
                context.loop(),
                nothing -> assign(move.to(), this::assigned),
                failed -> rollBack(refusal(failed)));
    }

    /**
     * Assigns the directory (step 3), and retries until the outcome is known. If the broker stops first, both copies
     * stay for the next startup.
     */
    private void assign(LogDirectoryRegistry.Host host, Consumer<MetadataCommandReply> known) {
        context.replicas().requests().submit(List.of(new DirectoryAssignment(move.id(), host.id())), reply -> {
            if (reply.isOk() && reply.result() instanceof MetadataCommandReply.Parts parts) {
                known.accept(parts.replies().getFirst());
            } else if (!context.isStopped()) {
                LOG.info(
                        "{}: it is not known yet whether it is in {}: {}",
                        move.name(),
                        host.storage(),
                        reply.message());
                context.loop().schedule(RETRY_MS, () -> assign(host, known));
            }
        });
    }

    private void assigned(MetadataCommandReply reply) {
        // An earlier attempt may have been carried out although the last one is refused.
        if (context.replicas()
                .requests()
                .assigned(move.id())
                .equals(Optional.of(move.to().id()))) {
            LOG.info(
                    "{} has moved from {} to {}",
                    move.name(),
                    move.from().storage(),
                    move.to().storage());
            context.replicas().lifecycles().on(move.name(), new ReplicaLifecycleEvent.MoveEnded());
            ended.accept(MetadataCommandReply.OK);
        } else {
            rollBack(reply.isOk() ? notRunning() : reply);
        }
    }

    /**
     * Restarts the replica in its old directory. Assigning that directory again gives a leader the new epoch that it
     * needs.
     */
    private void rollBack(MetadataCommandReply reason) {
        move.to().replicas().copies().drop(move.id()::equals);
        assign(move.from(), reply -> {
            context.replicas().lifecycles().on(move.name(), new ReplicaLifecycleEvent.MoveEnded());
            cancel(reason);
        });
    }

    private void cancel(MetadataCommandReply reason) {
        LOG.warn("{} stays in {}: {}", move.name(), move.from().storage(), reason.message());
        runtime.storage().holdFiles(false);
        context.thread().execute(() -> {
            try {
                new FutureReplicas(filesOf(move.to()))
                        .dropUnfinished(move.name(), move.id().topic());
            } catch (IOException failed) {
                LOG.warn(
                        "{}: what was copied to {} stays until the next start: {}",
                        move.name(),
                        move.to().storage(),
                        failed.toString());
            }
            ended.accept(reason);
        });
    }

    private static FileStore filesOf(LogDirectoryRegistry.Host host) {
        return host.storage().directory().store();
    }

    private MetadataCommandReply notRunning() {
        return MetadataCommandReply.refused(ErrorCode.UNAVAILABLE, move.name() + " does not run here now");
    }

    private static MetadataCommandReply refusal(IOException failed) {
        return MetadataCommandReply.refused(ErrorCode.STORAGE_ERROR, String.valueOf(failed.getMessage()));
    }
}
