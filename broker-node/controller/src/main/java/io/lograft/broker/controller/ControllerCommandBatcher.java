package io.lograft.broker.controller;

import io.lograft.metadata.codec.MetadataCommandSplitter;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Batches the brokers' per-partition requests of one kind, such as ISR proposals, into metadata commands on the
 * controller. Requests that arrive while a command is in flight go into the next. Only a broker's newest request for a
 * partition is kept, because brokers repeat them under load. Owned by: controller loop.
 */
final class ControllerCommandBatcher<T> {
    private static final int WAITING_MAX = 50_000;
    private static final int COMMAND_MAX = 2_000;

    /** A callback for refused requests. */
    interface Refusals<T> {
        void refused(SessionStreamToBroker peer, T request, MetadataCommandReply reply);
    }

    private record Waiting<T>(SessionStreamToBroker peer, T request) {}

    private record Key(SessionStreamToBroker peer, PartitionId partition) {}

    private final Executor loop;
    private final Function<List<T>, MetadataCommand> command;
    private final MetadataQuorumClient quorum;
    private final Refusals<T> refusals;
    private final Function<T, PartitionId> partition;
    private final Map<Key, Waiting<T>> waiting = new LinkedHashMap<>();
    private boolean isInFlight;

    private ControllerCommandBatcher(
            Executor loop,
            Function<T, PartitionId> partition,
            Function<List<T>, MetadataCommand> command,
            MetadataQuorumClient quorum,
            Refusals<T> refusals) {
        this.loop = loop;
        this.partition = partition;
        this.command = command;
        this.quorum = quorum;
        this.refusals = refusals;
    }

    /**
     * Batches of one kind of command.
     *
     * @param partition what a request is about
     * @param quorum carries a command out; the reply has one part for each request, in their order
     */
    static <T> ControllerCommandBatcher<T> of(
            Executor loop,
            Function<T, PartitionId> partition,
            Function<List<T>, MetadataCommand> command,
            MetadataQuorumClient quorum,
            Refusals<T> refusals) {
        return new ControllerCommandBatcher<>(loop, partition, command, quorum, refusals);
    }

    /** Takes requests; beyond the bound they are dropped, and their leaders repeat them. */
    void add(SessionStreamToBroker peer, List<T> requests) {
        for (T request : requests) {
            Key key = new Key(peer, partition.apply(request));
            if (waiting.size() < WAITING_MAX || waiting.containsKey(key)) {
                waiting.put(key, new Waiting<>(peer, request));
            }
        }
        submit();
    }

    /** Drops the queued requests when this broker stops being the controller. */
    void clear() {
        waiting.clear();
    }

    private void submit() {
        if (isInFlight || waiting.isEmpty()) {
            return;
        }
        isInFlight = true;
        List<Waiting<T>> sent = new ArrayList<>();
        Iterator<Waiting<T>> next = waiting.values().iterator();
        while (next.hasNext() && sent.size() < COMMAND_MAX) {
            sent.add(next.next());
            next.remove();
        }
        // Requests with many replicas may be too large for one command. Those that do not fit go first into the next.
        List<T> fitting = MetadataCommandSplitter.of(
                        sent.stream().map(Waiting::request).toList(), command)
                .get(0);
        putBack(sent.subList(fitting.size(), sent.size()));
        List<Waiting<T>> now = List.copyOf(sent.subList(0, fitting.size()));
        quorum.submit(command.apply(fitting))
                .whenComplete((reply, failure) -> loop.execute(() -> onReply(now, reply, failure)));
    }

    private void putBack(List<Waiting<T>> unsent) {
        if (unsent.isEmpty()) {
            return;
        }
        Map<Key, Waiting<T>> later = new LinkedHashMap<>(waiting);
        waiting.clear();
        unsent.forEach(request -> waiting.put(new Key(request.peer(), partition.apply(request.request())), request));
        waiting.putAll(later);
    }

    private void onReply(List<Waiting<T>> sent, MetadataCommandReply reply, Throwable failure) {
        isInFlight = false;
        if (failure == null && reply.result() instanceof MetadataCommandReply.Parts parts) {
            for (int i = 0; i < sent.size(); i++) {
                MetadataCommandReply part = parts.replies().get(i);
                if (!part.isOk()) {
                    refusals.refused(sent.get(i).peer(), sent.get(i).request(), part);
                }
            }
        }
        submit();
    }
}
