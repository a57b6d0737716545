package io.lograft.broker.host;

import io.lograft.broker.cluster.ControllerLink;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.host.life.LifeEvent;
import io.lograft.broker.host.life.Place;
import io.lograft.broker.host.life.ReplicaLife;
import io.lograft.broker.log.LogDirectory;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.move.FutureReplicas;
import io.lograft.broker.log.move.ReplicaCopy;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.DirectoryAssignment;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves one replica to another log directory of the same broker.
 *
 * <pre>
 * 1. copy in rounds while the replica runs          crash: the copy is deleted at the next startup
 * 2. stop the replica, copy the rest, and fsync     crash: likewise; the complete copy is redundant
 * 3. assign the new directory in the metadata       crash: the metadata decides; both logs are equal
 * 4. the copy becomes the replica, and the old log is deleted
 * </pre>
 *
 * <p>The replica is stopped from step 2 until the outcome of step 3 is known. If it continued in the old directory
 * while the metadata pointed to the new one, a crash would lose the records in between. If it is the leader, the
 * leadership moves in step 3.
 *
 * <p>Owned by: metadata loop; files are copied on the move thread.
 */
final class ReplicaMove {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaMove.class);
    private static final int ROUNDS_MAX = 10;
    private static final long REST_BYTES = 4L << 20;
    private static final long RETRY_MS = 200;

    /** An operator's request. */
    record Move(
            PartitionId id,
            TopicPartition name,
            DirectoryHosts.Host from,
            DirectoryHosts.Host to,
            CopyProgress progress) {}

    /** The dependencies shared by all moves of a broker. */
    record Means(
            ControllerLink controller,
            EventLoop loop,
            HostedReplicas replicas,
            Executor thread,
            long bytesPerSecond,
            CountDownLatch stopped) {
        boolean isStopped() {
            return stopped.getCount() == 0;
        }
    }

    private final Move move;
    private final Means means;
    private final Consumer<CommandReply> ended;
    private PartitionRuntime runtime;

    ReplicaMove(Move move, Means means, Consumer<CommandReply> ended) {
        this.move = move;
        this.means = means;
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
        if (means.replicas().requests().pending(move.id()).isPresent()) {
            ended.accept(CommandReply.refused(
                    ErrorCode.BUSY,
                    "the controller has not answered an earlier request for the directory of " + move.name()
                            + "; try again in some minutes"));
            return;
        }
        runtime.storage().holdFiles(true);
        FileWork.then(runtime.storage().state(), means.loop(), this::copy, failed -> cancel(refusal(failed)));
    }

    /**
     * Returns true if the replica still runs in the source directory under the same name. Topics may be renamed while a
     * move waits or copies.
     */
    private boolean isRunning() {
        return !runtime.isStopped()
                && !runtime.hasFailed()
                && means.replicas()
                        .life(move.name())
                        .filter(life -> life.state() == ReplicaLife.State.RUNNING)
                        .flatMap(ReplicaLife::place)
                        .equals(Optional.of(new Place(move.id(), move.from().id())));
    }

    /** Copies the log while the replica runs (step 1). */
    private void copy(LogDirectory.Checkpoint before) {
        if (before == null) {
            ended.accept(notRunning());
            return;
        }
        FileWork.then(
                FileWork.supply(means.thread(), this::copyRounds),
                means.loop(),
                copy -> swap(copy, before),
                failed -> cancel(refusal(failed)));
    }

    private ReplicaCopy copyRounds() throws IOException {
        move.progress().copying(runtime.log().sizeBytes());
        CopyPace pace = new CopyPace(means.bytesPerSecond(), means.stopped(), move.progress());
        ReplicaCopy copy = new ReplicaCopy(
                new ReplicaCopy.Route(move.name(), move.id().topic(), filesOf(move.from()), filesOf(move.to())), pace);
        for (int round = 1; round <= ROUNDS_MAX; round++) {
            Map<Long, Long> segments = new LinkedHashMap<>();
            runtime.log().segments().forEach(segment -> segments.put(segment.baseOffset(), segment.sizeBytes()));
            if (copy.round(segments) <= REST_BYTES) {
                break;
            }
        }
        pace.hurry();
        return copy;
    }

    /** Stops the replica and completes the copy (step 2). */
    private void swap(ReplicaCopy copy, LogDirectory.Checkpoint before) {
        if (!isRunning() || means.isStopped()) {
            cancel(notRunning());
            return;
        }
        means.replicas().on(move.name(), new LifeEvent.MoveBegan());
        CompletableFuture<Void> complete = move.from()
                .replicas()
                .release(runtime)
                .thenCompose(point -> {
                    boolean isTruncated = point.recoveryPoint().truncations()
                            != before.recoveryPoint().truncations();
                    return FileWork.execute(means.thread(), () -> copy.finish(isTruncated))
                            .thenCompose(copied -> move.to().replicas().recordCopy(move.id(), move.name(), point));
                });
        FileWork.then(
                complete,
                means.loop(),
                nothing -> assign(move.to(), this::assigned),
                failed -> goBack(refusal(failed)));
    }

    /**
     * Assigns the directory (step 3), and retries until the outcome is known. If the broker stops first, both copies
     * stay for the next startup.
     */
    private void assign(DirectoryHosts.Host host, Consumer<CommandReply> known) {
        means.replicas().requests().submit(List.of(new DirectoryAssignment(move.id(), host.id())), reply -> {
            if (reply.isOk() && reply.result() instanceof CommandReply.Parts parts) {
                known.accept(parts.replies().getFirst());
            } else if (!means.isStopped()) {
                LOG.info(
                        "{}: it is not known yet whether it is in {}: {}",
                        move.name(),
                        host.storage(),
                        reply.message());
                means.loop().schedule(RETRY_MS, () -> assign(host, known));
            }
        });
    }

    private void assigned(CommandReply reply) {
        // An earlier attempt may have been carried out although the last one is refused.
        if (means.replicas()
                .requests()
                .assigned(move.id())
                .equals(Optional.of(move.to().id()))) {
            LOG.info(
                    "{} has moved from {} to {}",
                    move.name(),
                    move.from().storage(),
                    move.to().storage());
            means.replicas().on(move.name(), new LifeEvent.MoveEnded());
            ended.accept(CommandReply.OK);
        } else {
            goBack(reply.isOk() ? notRunning() : reply);
        }
    }

    /**
     * Restarts the replica in its old directory. Assigning that directory again gives a leader the new epoch that it
     * needs.
     */
    private void goBack(CommandReply reason) {
        move.to().replicas().dropCopy(move.id(), move.name());
        assign(move.from(), reply -> {
            means.replicas().on(move.name(), new LifeEvent.MoveEnded());
            cancel(reason);
        });
    }

    private void cancel(CommandReply reason) {
        LOG.warn("{} stays in {}: {}", move.name(), move.from().storage(), reason.message());
        runtime.storage().holdFiles(false);
        means.thread().execute(() -> {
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

    private static FileStore filesOf(DirectoryHosts.Host host) {
        return host.storage().directory().store();
    }

    private CommandReply notRunning() {
        return CommandReply.refused(ErrorCode.UNAVAILABLE, move.name() + " does not run here now");
    }

    private static CommandReply refusal(IOException failed) {
        return CommandReply.refused(ErrorCode.STORAGE_ERROR, String.valueOf(failed.getMessage()));
    }
}
