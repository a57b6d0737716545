package io.lograft.broker.sim;

import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.client.core.produce.NamedProducerFailureTracker;
import io.lograft.client.core.produce.PartitionAccumulator;
import io.lograft.client.core.produce.PartitionSender;
import io.lograft.client.core.produce.PartitionSenderConfig;
import io.lograft.client.core.produce.PartitionSenderEffect;
import io.lograft.client.core.produce.PartitionSenderEvent;
import io.lograft.client.core.produce.ProducedRecordCallback;
import io.lograft.client.core.produce.ProducerBatch;
import io.lograft.client.core.produce.ProducerBatchAck;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import io.lograft.record.Compression;
import io.lograft.record.NamedProducerId;
import io.lograft.record.SentSequences;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * An application that writes to one partition under a name: runs of it follow each other, and each sends everything again
 * from the first record on that has no answer. The client's own code gathers and sends; the memory is small, and at first a
 * run may not know the topic. What an earlier run sent may still arrive. Some runs are careless and go on behind a record
 * that found no memory: the leader has to see that one is missing.
 */
final class SimNamedProducer {
    private static final TopicPartition NAME = new TopicPartition("t", 0);
    private static final long ANSWER_MS_MAX = 1_500;
    private static final long DELIVERY_MS = 4_000;
    private static final int RECORD_BYTES_MAX = 100;

    private final SimCluster cluster;
    private final SimWorld world;
    private final PartitionId partition;
    private final long producerId;
    private final String prefix;
    /** Numbers of records that were answered as written. */
    private final BitSet written = new BitSet();

    private Run run;
    private int reached;
    private boolean isStopped;
    private boolean isGone;

    SimNamedProducer(SimCluster cluster, int id, PartitionId partition) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.partition = partition;
        this.producerId = NamedProducerId.of("application " + id);
        this.prefix = cluster.nameOf(partition) + ":n" + id + "-";
        world.after(1, this::begin);
    }

    /** No record behind those that were sent by now. */
    void stop() {
        isStopped = true;
    }

    /** Its topic was deleted. */
    void leave() {
        isGone = true;
    }

    boolean isDone() {
        return isGone || (isStopped && written.nextClearBit(0) >= reached);
    }

    /** Sequences leave some out, as where one counter serves several partitions. */
    private static long sequence(int number) {
        return 1 + 2L * number + number / 5;
    }

    /** The sequences of the records in a batch. */
    static LongStream sequences(String payload) {
        return Arrays.stream(payload.split("\\" + SimBatch.SEPARATOR))
                .mapToLong(text -> Long.parseLong(text.substring(text.lastIndexOf('-') + 1)));
    }

    private void begin() {
        if (!isGone && !isDone()) {
            run = new Run(cluster.freshClient(), written.nextClearBit(0));
            run.act();
        } else if (!isGone && !isStopped) {
            world.after(100, this::begin);
        }
    }

    /** One process of the application, with a producer of its own. */
    private final class Run {
        private final int client;
        private final PartitionAccumulator accumulator = new PartitionAccumulator(1_024, Compression.NONE, producerId);
        private final PartitionSender sender = new PartitionSender(
                NAME,
                new PartitionSenderConfig(5, 0, DELIVERY_MS, ANSWER_MS_MAX, false, true, producerId, 0),
                accumulator);
        private final NamedProducerFailureTracker stops = new NamedProducerFailureTracker();
        private final Map<Integer, SimNetwork.Pipe> pipes = new HashMap<>();
        private final boolean isCareless = cluster.mutation() == Mutation.NAMED_GOES_ON_BEHIND_A_FAILURE
                || cluster.mutation() == Mutation.NAMED_GAP_NOT_SEEN
                || (cluster.mutation() == Mutation.NONE && world.chance(0.3));
        private final int waitingMax = world.between(2, 20);
        private final int endsAfter = world.between(5, 300);
        private boolean isTopicKnown = isCareless || world.chance(0.8);
        private int next;
        private int waiting;
        private int steps;
        private boolean hasEnded;

        Run(int client, int from) {
            this.client = client;
            this.next = from;
        }

        private void act() {
            if (isGone || hasEnded) {
                return;
            }
            steps++;
            for (int count = world.between(0, 8); count > 0 && (!isStopped || next < reached); count--) {
                offer(next++);
            }
            on(PartitionSenderEvent.Wake.INSTANCE);
            boolean isIdle = waiting == 0 && isStopped && next >= reached;
            if (steps > endsAfter || stops.of(NAME) != null || stops.of(NAME.topic()) != null || isIdle) {
                hasEnded = true;
                world.after(world.between(0, 200), SimNamedProducer.this::begin);
                return;
            }
            isTopicKnown |= world.chance(0.3);
            world.after(world.between(1, 40), this::act);
        }

        /** As {@code Producer} and {@code ProducerPartitionWriter} do it. */
        private void offer(int number) {
            reached = Math.max(reached, next);
            Outcome outcome = new Outcome(this, number);
            boolean goesOn = isCareless && isTopicKnown;
            if (!goesOn && (stops.of(NAME) != null || stops.of(NAME.topic()) != null)) {
                return;
            }
            if (!isTopicKnown && cluster.mutation() == Mutation.NAMED_GOES_ON_BEHIND_A_LATE_TOPIC) {
                return;
            }
            if (!isTopicKnown) {
                stops.stop(NAME.topic(), outcome.sequence(), new Failure(ErrorCode.UNKNOWN_TOPIC, "not yet"));
                return;
            }
            accumulator.prepareFor(outcome);
            if (waiting >= waitingMax) {
                if (!isCareless) {
                    stops.stop(NAME, new Failure(ErrorCode.BUSY, "the buffer is full"));
                }
                return;
            }
            waiting++;
            accumulator.grant(accumulator.missingBytes(RECORD_BYTES_MAX));
            byte[] value = (prefix + outcome.sequence()).getBytes(StandardCharsets.UTF_8);
            if (accumulator.append(1_000, null, value, List.of(), outcome) != PartitionAccumulator.Appended.ADDED) {
                accumulator.opened(world.nowMs());
            }
        }

        private void on(PartitionSenderEvent event) {
            List<PartitionSenderEffect> effects = new ArrayList<>();
            PartitionImage known = cluster.partitionImage(partition).orElse(null);
            if (known != null && known.hasLeader()) {
                sender.on(
                        new PartitionSenderEvent.LeaderIs(known.leader(), known.leaderEpoch()), world.nowMs(), effects);
            }
            sender.on(event, world.nowMs(), effects);
            effects.forEach(this::execute);
        }

        private void execute(PartitionSenderEffect effect) {
            if (effect instanceof PartitionSenderEffect.Send send) {
                send(send.batch(), send.broker(), send.leaderEpoch());
            } else if (effect instanceof PartitionSenderEffect.Acknowledge acknowledge) {
                acknowledge.batch().acknowledge(acknowledge.ack());
            } else if (effect instanceof PartitionSenderEffect.Fail fail) {
                fail.batch().fail(fail.failure());
            } else if (effect instanceof PartitionSenderEffect.Stop stop) {
                stops.stop(NAME, stop.failure());
            } else if (effect instanceof PartitionSenderEffect.WakeAt wake) {
                world.after(Math.max(1, wake.timeMs() - world.nowMs()), () -> on(PartitionSenderEvent.Wake.INSTANCE));
            }
        }

        private void send(ProducerBatch batch, int broker, int leaderEpoch) {
            long copy = batch.correlationId();
            ByteBuffer bytes = ByteBuffer.wrap(batch.bytes().clone());
            long previous =
                    cluster.mutation() == Mutation.NAMED_GOES_ON_BEHIND_A_FAILURE ? 0 : batch.previousSequence();
            SentSequences sent =
                    SentSequences.ofNamedProducer(batch.hasSequenceGaps() ? batch.firstSequence() : 0, previous);
            pipes.computeIfAbsent(broker, to -> cluster.network().pipe(client, to))
                    .send(() -> arrive(batch, copy, bytes, sent, broker, leaderEpoch));
            world.after(ANSWER_MS_MAX, () -> {
                if (!batch.isDone() && batch.correlationId() == copy) {
                    on(new PartitionSenderEvent.StreamBroken(broker, new Failure(ErrorCode.UNAVAILABLE, "no answer")));
                }
            });
        }

        private void arrive(
                ProducerBatch batch, long copy, ByteBuffer bytes, SentSequences sent, int broker, int leaderEpoch) {
            SimProcess process = cluster.process(broker);
            if (process == null || process.replica(partition) == null || isGone) {
                return;
            }
            SimNetwork.Pipe back = cluster.network().pipe(broker, client);
            process.front()
                    .produce(
                            partition,
                            bytes,
                            leaderEpoch,
                            sent,
                            outcome -> back.send(() -> answered(batch, copy, outcome)));
        }

        private void answered(ProducerBatch batch, long copy, ProduceOutcome outcome) {
            if (isGone) {
                return;
            }
            on(PartitionSenderEvent.GapsSupported.INSTANCE);
            switch (outcome) {
                case ProduceOutcome.Acknowledged done ->
                    on(new PartitionSenderEvent.Acknowledged(
                            batch,
                            new ProducerBatchAck(
                                    NAME,
                                    done.baseOffset(),
                                    done.leaderEpoch(),
                                    -1,
                                    done.replicasHolding(),
                                    done.replicasFlushed(),
                                    done.duplicate())));
                case ProduceOutcome.Refused refused ->
                    on(new PartitionSenderEvent.Refused(
                            batch, copy, new Failure(refused.code(), refused.message()), 0));
            }
        }
    }

    /** What a run is told of a record. */
    private final class Outcome implements ProducedRecordCallback {
        private final Run of;
        private final int number;

        Outcome(Run of, int number) {
            this.of = of;
            this.number = number;
        }

        @Override
        public long sequence() {
            return SimNamedProducer.sequence(number);
        }

        @Override
        public void acknowledged(ProducerBatchAck ack, int index) {
            of.waiting--;
            if (!isGone) {
                cluster.checker().written(partition, producerId, sequence());
                written.set(number);
            }
        }

        @Override
        public void failed(Failure failure) {
            of.waiting--;
        }
    }
}
