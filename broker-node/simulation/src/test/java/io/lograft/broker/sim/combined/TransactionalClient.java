package io.lograft.broker.sim.combined;

import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionalBatchInfo;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.TransactionMarker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A producer with a transactional id, in one flow. It starts again with a new epoch whenever it is in doubt. */
final class TransactionalClient {
    private final CombinedCluster cluster;
    private final SimWorld world;
    private final Tally tally;
    private final CombinedClient client;
    private final String id;
    private final TransactionProtocolVersion flow;
    private final Map<PartitionId, Integer> sequences = new HashMap<>();
    /** Null while it has to start again. */
    private TransactionalProducerIdAndEpoch producer;
    /** A copy of a request may still be under way. The classic flow would take it for one of the next transaction. */
    private boolean hasRepeated;

    private int count;

    TransactionalClient(CombinedCluster cluster, String id) {
        this.cluster = cluster;
        this.world = cluster.run().world();
        this.tally = cluster.run().tally();
        this.client = new CombinedClient(cluster);
        this.id = id;
        this.flow = world.chance(0.5) ? TransactionProtocolVersion.V2 : TransactionProtocolVersion.CLASSIC;
    }

    /** Gets an epoch if it has none, which ends the id's open transaction. */
    void whenReady(Runnable next) {
        if (producer != null) {
            next.run();
            return;
        }
        int timeoutMs = world.between(3_000, 10_000);
        ask("init", (broker, at) -> broker.transactions().init(id, timeoutMs, Optional.empty()), reply -> {
            if (reply instanceof TransactionReply.Granted(TransactionalProducerIdAndEpoch granted)) {
                continueAs(granted);
            }
            cluster.after(world.between(0, 50), () -> whenReady(next));
        });
    }

    private void continueAs(TransactionalProducerIdAndEpoch next) {
        producer = next;
        sequences.clear();
        hasRepeated = false;
    }

    /** Asks the coordinator until its answer is final. */
    private void ask(String what, CombinedClient.Request<TransactionReply> request, Consumer<TransactionReply> answer) {
        client.toCoordinator(InternalTopic.TRANSACTIONS, id, request, reply -> {
            world.trace(() -> id + " (" + flow + ", " + producer + ") " + what + " -> " + reply);
            switch (reply.orElse(null)) {
                case TransactionReply.Refused refused when !refused.code().isRetriable() -> answer.accept(refused);
                case TransactionReply.Granted granted -> answer.accept(granted);
                case TransactionReply.Admitted admitted -> answer.accept(admitted);
                case null, default -> {
                    hasRepeated = true;
                    client.disconnect();
                    cluster.after(world.between(20, 200), () -> ask(what, request, answer));
                }
            }
        });
    }

    /** Only when it is ready. {@code ended} runs once, whatever the outcome. */
    Open begin(Consumer<Fate> ended) {
        return new Open(ended);
    }

    /** One transaction. A step that fails ends it, and the next step is not taken. */
    final class Open {
        private final Fate fate = new Fate(cluster.number() + "/" + id + "/" + ++count);
        private final TransactionalProducerIdAndEpoch writer = producer;
        private final Consumer<Fate> ended;

        private Open(Consumer<Fate> ended) {
            this.ended = ended;
        }

        Optional<Fate> fate() {
            return Optional.of(fate);
        }

        void write(List<Write> batch, Runnable next) {
            PartitionId partition = batch.getFirst().partition.id();
            int sequence = sequences.merge(partition, batch.size(), Integer::sum) - batch.size();
            BatchOptions options = BatchOptions.idempotent(
                            Compression.NONE, writer.producerId(), writer.epoch(), sequence)
                    .withFlags(BatchHeader.TRANSACTIONAL_ATTRIBUTE);
            add(
                    new TransactionParticipant.Partition(partition),
                    () -> client.produce(
                            batch,
                            options,
                            Optional.of(new TransactionalBatchInfo.Records(id, flow)),
                            isAcknowledged -> continueIf(isAcknowledged, next)));
        }

        void sendOffset(GroupReader.Commit commit, Runnable next) {
            add(
                    new TransactionParticipant.Group(commit.group()),
                    () -> commit.send(
                            (broker, request) -> broker.transactions().commitOffsets(id, writer, flow, request),
                            isStored -> continueIf(isStored, next)));
        }

        private void add(TransactionParticipant participant, Runnable next) {
            if (flow == TransactionProtocolVersion.V2) {
                next.run();
                return;
            }
            ask(
                    "add " + participant,
                    (broker, at) -> broker.transactions().add(id, writer, List.of(participant), at.connection()),
                    reply -> continueIf(reply instanceof TransactionReply.Admitted, next));
        }

        private void continueIf(boolean isDone, Runnable next) {
            if (isDone) {
                next.run();
            } else {
                abandon();
            }
        }

        /** Leaves it open, for the timeout or the next epoch to end. */
        void abandon() {
            producer = null;
            ended.accept(fate);
        }

        void abort() {
            end(TransactionMarker.Outcome.ABORT, () -> tally.count(Tally.Event.TRANSACTION_ABORTED));
        }

        void commit() {
            fate.outcome = Fate.Outcome.UNKNOWN;
            end(TransactionMarker.Outcome.COMMIT, () -> {
                fate.outcome = Fate.Outcome.COMMITTED;
                tally.count(Tally.Event.TRANSACTION_COMMITTED);
            });
        }

        /** The classic flow does not promise to recognise a late request if the coordinator has changed meanwhile. */
        private void end(TransactionMarker.Outcome outcome, Runnable confirmed) {
            ask(
                    outcome + " " + fate,
                    (broker, at) -> flow == TransactionProtocolVersion.CLASSIC && at.isOfEarlierLeader()
                            ? new CompletableFuture<>()
                            : broker.transactions().end(id, writer, outcome, flow, at.connection()),
                    reply -> {
                        if (!(reply instanceof TransactionReply.Granted(TransactionalProducerIdAndEpoch next))) {
                            abandon();
                            return;
                        }
                        confirmed.run();
                        if (flow == TransactionProtocolVersion.V2) {
                            continueAs(next);
                        } else if (hasRepeated) {
                            producer = null;
                        }
                        ended.accept(fate);
                    });
        }
    }
}
