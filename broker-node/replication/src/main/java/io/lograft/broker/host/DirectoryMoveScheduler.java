package io.lograft.broker.host;

import io.lograft.broker.cluster.LogDirectoryControllerLink;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.host.ReplicaDirectoryMove.Move;
import io.lograft.broker.host.life.ReplicaLifecycle;
import io.lograft.broker.service.LogDirectoryAdminOperations;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;

/**
 * Queues requests to move replicas between this broker's log directories, and runs one {@link ReplicaDirectoryMove} at
 * a time. Owned by: metadata loop, except for methods marked "any thread".
 */
public final class DirectoryMoveScheduler implements AutoCloseable {
    private static final int WAITING_MAX = 1_000;
    private static final int FINISHED_MAX = 100;

    private final BrokerId self;
    private final EventLoop loop;
    private final LogDirectoryRegistry hosts;
    private final ReplicaDirectoryMove.Context context;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final SequencedMap<PartitionId, Move> current = new LinkedHashMap<>();
    private final Deque<DirectoryMoveProgress> finished = new ArrayDeque<>();
    private volatile List<DirectoryMoveProgress> view = List.of();
    private volatile long bytesPerSecond;

    /** Creates an idle scheduler. */
    public DirectoryMoveScheduler(
            LogDirectoryControllerLink controller,
            EventLoop loop,
            LogDirectoryRegistry hosts,
            HostedReplicas replicas,
            Executor thread,
            long bytesPerSecond) {
        this.self = controller.registration().id();
        this.loop = loop;
        this.hosts = hosts;
        this.bytesPerSecond = bytesPerSecond;
        this.context = new ReplicaDirectoryMove.Context(
                controller, loop, replicas, thread, () -> this.bytesPerSecond, stopped);
    }

    /** Changes the rate of copies, also of the one in progress. Any thread. */
    public void limitTo(long newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
    }

    /** Returns the pending and recently finished moves. Any thread. */
    public List<LogDirectoryAdminOperations.Move> list() {
        return view.stream().map(DirectoryMoveProgress::snapshot).toList();
    }

    private void publish() {
        List<DirectoryMoveProgress> all = new ArrayList<>(finished);
        current.values().forEach(move -> all.add(move.progress()));
        view = List.copyOf(all);
    }

    /** Queues a move, or replies with the reason for refusing it. Any thread. */
    public CompletableFuture<MetadataCommandReply> move(TopicPartition name, String directory) {
        CompletableFuture<MetadataCommandReply> reply = new CompletableFuture<>();
        loop.execute(() -> reply.complete(begin(name, directory)));
        return reply;
    }

    private MetadataCommandReply begin(TopicPartition name, String directory) {
        Optional<TopicImage> topic = context.controller().image().topic(name.topic());
        if (topic.isEmpty()) {
            return MetadataCommandReply.refused(
                    ErrorCode.UNKNOWN_TOPIC, "no topic has the name '" + name.topic() + "'");
        }
        PartitionId id = new PartitionId(topic.get().id(), name.partition());
        if (topic.get().partition(name.partition()).isEmpty()) {
            return MetadataCommandReply.refused(
                    ErrorCode.UNKNOWN_PARTITION,
                    name.topic() + " has " + Amount.of(topic.get().partitions().size(), "partition")
                            + ", so there is no partition " + name.partition());
        }
        Optional<LogDirectoryRegistry.Host> from = context.replicas()
                .lifecycles()
                .find(name)
                .flatMap(ReplicaLifecycle::location)
                .flatMap(location -> hosts.find(location.directory()));
        Optional<LogDirectoryRegistry.Host> to = hosts.usable().stream()
                .filter(host -> host.storage().toString().equals(directory)
                        || host.id().toString().equals(directory))
                .findFirst();
        if (from.isEmpty() || !hosts.usable().contains(from.get())) {
            return MetadataCommandReply.refused(
                    ErrorCode.INVALID_REQUEST, name + " has no replica in a usable directory of broker " + self);
        }
        if (to.isEmpty()) {
            return MetadataCommandReply.refused(
                    ErrorCode.INVALID_REQUEST,
                    "'" + directory + "' is not a usable log directory of broker " + self + ". It has: "
                            + hosts.usable().stream()
                                    .map(LogDirectoryRegistry.Host::storage)
                                    .toList());
        }
        return begin(new Move(
                id,
                name,
                from.get(),
                to.get(),
                new DirectoryMoveProgress(
                        name,
                        from.get().storage().toString(),
                        to.get().storage().toString())));
    }

    private MetadataCommandReply begin(Move move) {
        if (isRepeated(move)) {
            return MetadataCommandReply.OK;
        }
        if (move.from().equals(move.to())) {
            return MetadataCommandReply.refused(
                    ErrorCode.INVALID_REQUEST,
                    move.name() + " is in " + move.to().storage());
        }
        if (move.to().diskBudget().isFull()) {
            return MetadataCommandReply.refused(
                    ErrorCode.DISK_FULL, "the disk of " + move.to().storage() + " is full");
        }
        if (current.containsKey(move.id())) {
            return MetadataCommandReply.refused(ErrorCode.BUSY, move.name() + " is being moved already");
        }
        if (current.size() >= WAITING_MAX) {
            return MetadataCommandReply.refused(ErrorCode.BUSY, current.size() + " moves are already waiting");
        }
        current.put(move.id(), move);
        publish();
        if (current.size() == 1) {
            runFirst();
        }
        return MetadataCommandReply.OK;
    }

    /** Returns true if this is a client's retry of a move that is pending or has just finished. */
    private boolean isRepeated(Move move) {
        Move running = current.get(move.id());
        if (running != null) {
            return running.to().equals(move.to());
        }
        return move.from().equals(move.to())
                && finished.reversed().stream()
                        .map(DirectoryMoveProgress::snapshot)
                        .filter(done -> done.partition().equals(move.name()))
                        .limit(1)
                        .anyMatch(last -> last.to().equals(move.to().storage().toString()));
    }

    private void runFirst() {
        new ReplicaDirectoryMove(
                        current.firstEntry().getValue(), context, outcome -> loop.execute(() -> ended(outcome)))
                .begin();
    }

    private void ended(MetadataCommandReply outcome) {
        DirectoryMoveProgress progress = current.pollFirstEntry().getValue().progress();
        progress.ended(outcome);
        finished.addLast(progress);
        if (finished.size() > FINISHED_MAX) {
            finished.removeFirst();
        }
        publish();
        if (!current.isEmpty() && !context.isStopped()) {
            runFirst();
        }
    }

    /** Aborts the running move. The next startup recovers from whichever step it had reached. */
    @Override
    public void close() {
        stopped.countDown();
    }
}
