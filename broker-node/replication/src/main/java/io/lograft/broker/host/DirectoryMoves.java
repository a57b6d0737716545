package io.lograft.broker.host;

import io.lograft.broker.cluster.ControllerLink;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.host.ReplicaMove.Move;
import io.lograft.broker.host.life.ReplicaLife;
import io.lograft.broker.service.DirectoryOperations;
import io.lograft.metadata.command.CommandReply;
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
 * Queues requests to move replicas between this broker's log directories, and runs one {@link ReplicaMove} at a time.
 * Owned by: metadata loop, except for methods marked "any thread".
 */
public final class DirectoryMoves implements AutoCloseable {
    private static final int WAITING_MAX = 1_000;
    private static final int OVER_MAX = 100;

    private final BrokerId self;
    private final EventLoop loop;
    private final DirectoryHosts hosts;
    private final ReplicaMove.Means means;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final SequencedMap<PartitionId, Move> current = new LinkedHashMap<>();
    private final Deque<CopyProgress> over = new ArrayDeque<>();
    private volatile List<CopyProgress> view = List.of();

    /** Creates an idle scheduler. */
    public DirectoryMoves(
            ControllerLink controller,
            EventLoop loop,
            DirectoryHosts hosts,
            HostedReplicas replicas,
            Executor thread,
            long bytesPerSecond) {
        this.self = controller.registration().id();
        this.loop = loop;
        this.hosts = hosts;
        this.means = new ReplicaMove.Means(controller, loop, replicas, thread, bytesPerSecond, stopped);
    }

    /** Returns the pending and recently finished moves. Any thread. */
    public List<DirectoryOperations.Move> list() {
        return view.stream().map(CopyProgress::now).toList();
    }

    private void publish() {
        List<CopyProgress> all = new ArrayList<>(over);
        current.values().forEach(move -> all.add(move.progress()));
        view = List.copyOf(all);
    }

    /** Queues a move, or replies with the reason for refusing it. Any thread. */
    public CompletableFuture<CommandReply> move(TopicPartition name, String directory) {
        CompletableFuture<CommandReply> answer = new CompletableFuture<>();
        loop.execute(() -> answer.complete(begin(name, directory)));
        return answer;
    }

    private CommandReply begin(TopicPartition name, String directory) {
        Optional<TopicImage> topic = means.controller().image().topic(name.topic());
        if (topic.isEmpty()) {
            return CommandReply.refused(ErrorCode.UNKNOWN_TOPIC, "no topic has the name '" + name.topic() + "'");
        }
        PartitionId id = new PartitionId(topic.get().id(), name.partition());
        if (topic.get().partition(name.partition()).isEmpty()) {
            return CommandReply.refused(
                    ErrorCode.UNKNOWN_PARTITION,
                    name.topic() + " has " + Amount.of(topic.get().partitions().size(), "partition")
                            + ", so there is no partition " + name.partition());
        }
        Optional<DirectoryHosts.Host> from =
                means.replicas().life(name).flatMap(ReplicaLife::place).flatMap(place -> hosts.find(place.directory()));
        Optional<DirectoryHosts.Host> to = hosts.usable().stream()
                .filter(host -> host.storage().toString().equals(directory)
                        || host.id().toString().equals(directory))
                .findFirst();
        if (from.isEmpty() || !hosts.usable().contains(from.get())) {
            return CommandReply.refused(
                    ErrorCode.INVALID_REQUEST, name + " has no replica in a usable directory of broker " + self);
        }
        if (to.isEmpty()) {
            return CommandReply.refused(
                    ErrorCode.INVALID_REQUEST,
                    "'" + directory + "' is not a usable log directory of broker " + self + ". It has: "
                            + hosts.usable().stream()
                                    .map(DirectoryHosts.Host::storage)
                                    .toList());
        }
        return begin(new Move(
                id,
                name,
                from.get(),
                to.get(),
                new CopyProgress(
                        name,
                        from.get().storage().toString(),
                        to.get().storage().toString())));
    }

    private CommandReply begin(Move move) {
        if (isRepeated(move)) {
            return CommandReply.OK;
        }
        if (move.from().equals(move.to())) {
            return CommandReply.refused(
                    ErrorCode.INVALID_REQUEST,
                    move.name() + " is in " + move.to().storage());
        }
        if (move.to().diskBudget().isShort()) {
            return CommandReply.refused(
                    ErrorCode.DISK_FULL, "the disk of " + move.to().storage() + " is full");
        }
        if (current.containsKey(move.id())) {
            return CommandReply.refused(ErrorCode.BUSY, move.name() + " is being moved already");
        }
        if (current.size() >= WAITING_MAX) {
            return CommandReply.refused(ErrorCode.BUSY, current.size() + " moves are already waiting");
        }
        current.put(move.id(), move);
        publish();
        if (current.size() == 1) {
            runFirst();
        }
        return CommandReply.OK;
    }

    /** Returns true if this is a client's retry of a move that is pending or has just finished. */
    private boolean isRepeated(Move move) {
        Move running = current.get(move.id());
        if (running != null) {
            return running.to().equals(move.to());
        }
        return move.from().equals(move.to())
                && over.reversed().stream()
                        .map(CopyProgress::now)
                        .filter(done -> done.partition().equals(move.name()))
                        .limit(1)
                        .anyMatch(last -> last.to().equals(move.to().storage().toString()));
    }

    private void runFirst() {
        new ReplicaMove(current.firstEntry().getValue(), means, outcome -> loop.execute(() -> ended(outcome))).begin();
    }

    private void ended(CommandReply outcome) {
        CopyProgress progress = current.pollFirstEntry().getValue().progress();
        progress.ended(outcome);
        over.addLast(progress);
        if (over.size() > OVER_MAX) {
            over.removeFirst();
        }
        publish();
        if (!current.isEmpty() && !means.isStopped()) {
            runFirst();
        }
    }

    /** Aborts the running move. The next startup recovers from whichever step it had reached. */
    @Override
    public void close() {
        stopped.countDown();
    }
}
