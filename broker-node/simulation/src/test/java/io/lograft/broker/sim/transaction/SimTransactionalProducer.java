package io.lograft.broker.sim.transaction;

import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.sim.KeyedRecord;
import io.lograft.broker.sim.Mutation;
import io.lograft.broker.sim.SimClientLink;
import io.lograft.broker.sim.SimClientLink.Arrival;
import io.lograft.broker.sim.SimCluster;
import io.lograft.broker.sim.transaction.SimTransaction.Told;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.TransactionMarker.Outcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One life of a transactional producer in one flow, from its first Init until it is fenced or dies. It runs one
 * transaction after the other. Some it aborts, also while their writes are under way, and some it leaves open for too
 * long.
 */
final class SimTransactionalProducer {
    private static final int REORDERINGS_MAX = 5;

    private final SimCluster cluster;
    private final SimWorld world;
    private final SimTransactions run;
    private final TransactionChecker checker;
    private final SimTransactions.Id id;
    private final TransactionProtocolVersion flow;
    private final int timeoutMs;
    private final SimClientLink coordinator;
    private final SimClientLink group;
    private final Map<PartitionId, SimClientLink> leaders = new HashMap<>();
    private final Map<PartitionId, Integer> sequences = new HashMap<>();
    /** Null until the first Init is answered. */
    private TransactionalProducerIdAndEpoch producer;
    /** An Add of this epoch may still be under way. In the classic flow it would begin another transaction. */
    private boolean hasStrayAdd;

    private boolean isZombie;
    private boolean isGone;

    SimTransactionalProducer(SimCluster cluster, SimTransactions run, SimTransactions.Id id) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.run = run;
        this.checker = cluster.transactionChecker();
        this.id = id;
        this.flow = world.chance(0.5) ? TransactionProtocolVersion.V2 : TransactionProtocolVersion.CLASSIC;
        this.timeoutMs = world.chance(0.5) ? 20_000 : world.between(500, 10_000);
        this.coordinator = run.link(id.coordinator());
        this.group = run.link(run.groupPartition());
    }

    /** Fences the producers that have started before. */
    void start(List<SimTransactionalProducer> others) {
        List<SimTransactionalProducer> started =
                others.stream().filter(other -> other.producer != null).toList();
        init(Optional.empty(), () -> started.forEach(older -> older.isZombie = true));
    }

    boolean isGone() {
        return isGone;
    }

    private void init(Optional<TransactionalProducerIdAndEpoch> present, Runnable granted) {
        ask("init " + present, at -> at.host().init(id.name(), timeoutMs, present), (reply, isRepeated) -> {
            if (reply instanceof TransactionReply.Granted(TransactionalProducerIdAndEpoch next)) {
                granted.run();
                continueAs(next);
            } else {
                isGone = true;
            }
        });
    }

    private void renew() {
        init(Optional.of(producer), () -> {});
    }

    private void continueAs(TransactionalProducerIdAndEpoch next) {
        producer = next;
        sequences.clear();
        hasStrayAdd = false;
        beginSoon();
    }

    private void beginSoon() {
        world.after(world.chance(0.6) ? 0 : world.between(0, 200), () -> {
            if (run.isWanted(id)) {
                new Running().begin();
            } else {
                isGone = true;
            }
        });
    }

    /** Asks the coordinator until the answer is final, and tells whether an earlier copy may have taken effect. */
    private void ask(
            String what,
            Function<Arrival, CompletableFuture<TransactionReply>> request,
            BiConsumer<TransactionReply, Boolean> answer) {
        trace(() -> "asks: " + what);
        coordinator.send(request, reply -> {
            trace(() -> what + " -> " + reply);
            if (reply.orElse(null) instanceof TransactionReply.Overtaken) {
                coordinator.close();
            }
            boolean isFinal = switch (reply.orElse(null)) {
                case null -> false;
                case TransactionReply.Overtaken overtaken -> false;
                case TransactionReply.Refused refused -> !refused.code().isRetriable();
                default -> true;
            };
            if (isFinal) {
                answer.accept(reply.orElseThrow(), false);
            } else {
                retry(() -> ask(what, request, (last, isRepeated) -> answer.accept(last, true)));
            }
        });
    }

    private void retry(Runnable request) {
        world.after(world.between(0, 150), request);
    }

    private void trace(Supplier<String> line) {
        world.trace(() -> id.name() + " (" + flow + ", " + producer + ") " + line.get());
    }

    /** One transaction. */
    private final class Running {
        private final SimTransaction transaction = checker.begin(id.name());
        private final TransactionalProducerIdAndEpoch writer = producer;
        private final List<PartitionId> partitions = new ArrayList<>();
        private int unanswered;
        /** A write may still be under way, which the classic flow would take for one of the next transaction. */
        private boolean hasStrayWrite;

        private boolean isEnding;

        void begin() {
            cluster.userPartitions().stream().filter(any -> world.chance(0.7)).forEach(partitions::add);
            transaction.hasOffset = partitions.isEmpty() || world.chance(0.5);
            if (flow == TransactionProtocolVersion.V2 && world.chance(0.7)) {
                write();
                return;
            }
            List<TransactionParticipant> participants = new ArrayList<>();
            partitions.forEach(partition -> participants.add(new TransactionParticipant.Partition(partition)));
            if (transaction.hasOffset) {
                participants.add(new TransactionParticipant.Group(SimTransactions.GROUP));
            }
            // The coordinator may change between two adds.
            int first = world.between(1, participants.size());
            Runnable rest = first == participants.size()
                    ? this::write
                    : () -> add(participants.subList(first, participants.size()), this::write);
            add(participants.subList(0, first), rest);
        }

        private void add(List<TransactionParticipant> participants, Runnable next) {
            ask(
                    "add " + participants + " to " + transaction,
                    at -> at.host().add(id.name(), writer, participants, at.connection()),
                    (reply, isRepeated) -> {
                        hasStrayAdd |= isRepeated;
                        if (reply instanceof TransactionReply.Admitted) {
                            next.run();
                        } else {
                            abort();
                        }
                    });
        }

        private void write() {
            // Only a long transaction spans objects, and the local start of a tiered log.
            boolean isLong = cluster.tiering().isPresent() && !cluster.isHealed() && world.chance(0.3);
            for (PartitionId partition : partitions) {
                int delayMs = 0;
                for (int count = world.between(1, isLong ? 40 : 3); count > 0; count--) {
                    Batch batch = nextBatch(partition);
                    unanswered++;
                    delayMs += world.between(0, isLong ? 100 : 20);
                    world.after(delayMs, () -> produce(batch, 0));
                }
            }
            if (transaction.hasOffset) {
                unanswered++;
                commitOffset();
            }
            if (!cluster.isHealed() && world.chance(0.1)) {
                world.after(world.between(0, 30), this::abort);
            }
        }

        private record Batch(PartitionId partition, int sequence, int count, String payload) {}

        private Batch nextBatch(PartitionId partition) {
            int count = world.between(1, 3);
            int sequence = sequences.merge(partition, count, Integer::sum) - count;
            String payload = cluster.nameOf(partition) + ":t" + transaction.serial + "-" + sequence;
            checker.writes(transaction, partition, payload);
            return new Batch(partition, sequence, count, payload);
        }

        private void produce(Batch batch, int reorderings) {
            if (isEnding) {
                return;
            }
            if (cluster.partitionImage(batch.partition()).isEmpty()) {
                abort();
                return;
            }
            leaders.computeIfAbsent(batch.partition(), run::link).send(at -> arrive(batch, at), outcome -> {
                trace(() -> batch.payload() + " -> " + outcome);
                ErrorCode code = switch (outcome.orElse(null)) {
                    case null -> ErrorCode.REQUEST_TIMED_OUT;
                    case ProduceOutcome.Refused refused -> refused.code();
                    case ProduceOutcome.Acknowledged acknowledged -> ErrorCode.NONE;
                };
                if (code == ErrorCode.OUT_OF_ORDER_SEQUENCE && reorderings < REORDERINGS_MAX) {
                    retry(() -> produce(batch, reorderings + 1));
                } else {
                    answered(code, () -> produce(batch, reorderings));
                }
            });
        }

        private CompletableFuture<ProduceOutcome> arrive(Batch batch, Arrival at) {
            BatchOptions options = BatchOptions.idempotent(
                            Compression.NONE, writer.producerId(), writer.epoch(), batch.sequence())
                    .withFlags(BatchHeader.TRANSACTIONAL_ATTRIBUTE);
            ByteBuffer bytes = KeyedRecord.encode(options, batch.count(), batch.payload());
            return at.process().front().produceInTransaction(batch.partition(), bytes, id.name(), flow);
        }

        private void commitOffset() {
            if (isEnding) {
                return;
            }
            GroupRequest.CommitOffsets commit = new GroupRequest.CommitOffsets(
                    SimTransactions.GROUP,
                    GroupRequest.MemberRef.OUTSIDER,
                    List.of(new GroupRequest.OffsetCommit(id.source(), transaction.serial, -1, "")),
                    GroupRequest.CommitRules.NATIVE);
            group.send(at -> at.host().commitOffsets(id.name(), writer, flow, commit), reply -> {
                trace(() -> "the offset of " + transaction + " -> " + reply);
                ErrorCode code = switch (reply.orElse(null)) {
                    case null -> ErrorCode.REQUEST_TIMED_OUT;
                    case GroupReply.Refused refused -> refused.code();
                    case GroupReply.Committed committed ->
                        committed.results().getFirst().code();
                    default -> throw new IllegalStateException("no answer to a commit: " + reply);
                };
                hasStrayWrite |= reply.isEmpty();
                answered(code, this::commitOffset);
            });
        }

        private void answered(ErrorCode code, Runnable again) {
            if (code.isRetriable()) {
                retry(again);
            } else if (code != ErrorCode.NONE) {
                abort();
            } else if (--unanswered == 0) {
                boolean dawdles = !cluster.isHealed()
                        && world.chance(cluster.mutation() == Mutation.HELD_TAKEN_FOR_ORPHAN ? 0.5 : 0.015);
                world.after(world.between(0, dawdles ? 15_000 : 30), this::decide);
            }
        }

        private void decide() {
            if (isEnding) {
                return;
            }
            if (run.mayDie() && world.chance(cluster.isHealed() ? 0.5 : 0.03)) {
                trace(() -> "dies in " + transaction);
                isEnding = true;
                isGone = true;
            } else if (!cluster.isHealed() && world.chance(0.25)) {
                abort();
            } else {
                commit();
            }
        }

        private void commit() {
            isEnding = true;
            transaction.isOfZombie = isZombie;
            checker.told(transaction, Told.UNKNOWN);
            end(Outcome.COMMIT, (reply, isRepeated) -> {
                if (reply instanceof TransactionReply.Refused refused) {
                    if (!isRepeated || isDefiniteAfterRepeat(refused.code())) {
                        checker.told(transaction, Told.NOT_COMMITTED);
                    }
                    renew();
                } else {
                    checker.told(transaction, Told.COMMITTED);
                    run.committed(id);
                    ended(reply);
                }
            });
        }

        /** The coordinator remembers one ended transaction, and a successor or a stray Add may have begun another. */
        private boolean isDefiniteAfterRepeat(ErrorCode code) {
            boolean isFenced = code == ErrorCode.PRODUCER_FENCED || code == ErrorCode.UNKNOWN_TRANSACTIONAL_ID;
            return !isFenced && !(flow == TransactionProtocolVersion.CLASSIC && hasStrayAdd);
        }

        private void abort() {
            if (!isEnding) {
                isEnding = true;
                hasStrayWrite |= unanswered > 0;
                end(Outcome.ABORT, (reply, isRepeated) -> ended(reply));
            }
        }

        /** The classic flow does not promise to recognise a late request if the coordinator has changed meanwhile. */
        private void end(Outcome outcome, BiConsumer<TransactionReply, Boolean> answer) {
            ask(
                    outcome + " " + transaction,
                    at -> flow == TransactionProtocolVersion.CLASSIC && at.isOfEarlierLeader()
                            ? new CompletableFuture<>()
                            : at.host().end(id.name(), writer, outcome, flow, at.connection()),
                    answer);
        }

        private void ended(TransactionReply reply) {
            if (!(reply instanceof TransactionReply.Granted(TransactionalProducerIdAndEpoch next))) {
                renew();
            } else if (flow == TransactionProtocolVersion.V2) {
                continueAs(next);
            } else if (hasStrayWrite || !next.equals(producer)) {
                // Kafka's producer asks for a new epoch too, after the coordinator has aborted its transaction.
                renew();
            } else {
                beginSoon();
            }
        }
    }
}
