package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.lograft.broker.log.Compactions.Seen;
import io.lograft.broker.log.compact.OffsetMap;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FaultyFileStore.Fault;
import io.lograft.broker.log.io.FaultyFileStore.Loss;
import io.lograft.broker.log.io.FaultyFileStore.PowerCut;
import io.lograft.broker.log.io.FileDeletionTask;
import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.broker.log.state.SequenceCheckResult;
import io.lograft.record.BatchHeader;
import io.lograft.record.SentSequences;
import io.lograft.record.TransactionMarker.Outcome;
import io.lograft.testing.TestSeeds;
import io.lograft.testing.TestSize;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Random transactions of both flows, with truncations, power cuts, lost side files, deletions, compactions and
 * refilled replicas. After each step the log is compared with a list of everything that was appended.
 */
@Tag("slow")
final class TransactionModelTest {
    private static final int SEEDS = TestSize.of(3, 40);
    private static final int STEPS = 250;
    private static final int PRODUCERS = 4;
    private static final long PLAIN = -1;
    private static final long TOMBSTONE_MS = 20;
    private static final LogConfig CONFIG = Compactions.compacted(LogHarness.SMALL, TOMBSTONE_MS);

    enum Cleanup {
        NONE,
        DELETE,
        COMPACT,
        BOTH
    }

    /** A batch; a marker has an outcome and no records. */
    private record Appended(long offset, long producerId, List<Seen> records, Outcome outcome) {}

    /** Where a producer stands by the model. Those with an even id take a new epoch for each transaction. */
    private static final class Standing {
        int epoch;
        int nextSequence;
        int markerNumber = -1;
        long openOffset = -1;
    }

    private static final class Life {
        private final Random random;
        private final Cleanup cleanup;
        private final List<Appended> model = new ArrayList<>();
        private FaultyFileStore store = new FaultyFileStore();
        private LogHarness harness;
        private long highWatermark;
        private long nowMs = 1_000_000;
        /** False once producers may be forgotten: they expired, or their snapshots went with their records. */
        private boolean knowsProducers = true;

        Life(long seed, Cleanup cleanup) throws IOException {
            this.random = new Random(seed);
            this.cleanup = cleanup;
            this.harness = LogHarness.created(store, CONFIG);
        }

        void step() throws IOException {
            nowMs += random.nextInt(4);
            if (random.nextInt(12) == 0) {
                store.failAt(1 + random.nextInt(30), Fault.POWER_CUT);
            }
            try {
                act();
                store.clearFault();
            } catch (PowerCut cut) {
                assertThat(store.isPowerless()).isTrue();
            }
            if (store.isPowerless()) {
                crash();
            }
            model.removeIf(batch -> batch.offset() >= harness.log.logEndOffset());
            compare();
        }

        private void act() throws IOException {
            int choice = random.nextInt(100);
            if (choice < 55) {
                for (int i = random.nextInt(3); i >= 0; i--) {
                    append();
                }
            } else if (choice < 70) {
                commit();
            } else if (choice < 76) {
                harness.log.truncateTo(boundaryFrom(highWatermark), nowMs);
            } else if (choice < 88) {
                cleanUp();
            } else if (choice < 91) {
                crash();
            } else if (choice < 97) {
                store.clearFault();
                restart();
            } else if (choice < 99) {
                store.clearFault();
                replaceByFollower();
            } else if (cleanup == Cleanup.BOTH) {
                harness.log.expireProducers(Long.MAX_VALUE);
                knowsProducers = false;
            }
        }

        private void append() throws IOException {
            long offset = harness.log.logEndOffset();
            long id = random.nextLong(PLAIN, PRODUCERS);
            Standing producer = standing(id);
            if (id != PLAIN && random.nextInt(producer.openOffset < 0 ? 10 : 2) == 0) {
                Outcome outcome = random.nextBoolean() ? Outcome.COMMIT : Outcome.ABORT;
                model.add(new Appended(offset, id, List.of(), outcome));
                int epoch = producer.epoch + (id % 2 == 0 ? 1 : 0);
                harness.append(Transactions.marker(id, epoch, outcome, producer.markerNumber + 1), 1, nowMs);
                return;
            }
            List<Seen> records = new ArrayList<>();
            String[] fields = new String[2 + 2 * random.nextInt(2)];
            for (int i = 0; i < fields.length; i += 2) {
                fields[i] = "k" + random.nextInt(6);
                fields[i + 1] = random.nextInt(5) == 0 ? null : "v" + random.nextInt(1000);
                records.add(new Seen(offset + i / 2, Transactions.TIME_MS, fields[i], fields[i + 1]));
            }
            ByteBuffer batch = id == PLAIN
                    ? Compactions.batch(fields)
                    : Transactions.batch(id, producer.epoch, producer.nextSequence, fields);
            if (knowsProducers) {
                assertThat(harness.log.checkSequence(BatchHeader.read(batch, 0), SentSequences.NONE, 0))
                        .isEqualTo(SequenceCheckResult.NEW);
            }
            model.add(new Appended(offset, id, records, null));
            harness.append(batch, 1, nowMs);
        }

        private Standing standing(long id) {
            Standing producer = new Standing();
            for (Appended batch : model) {
                if (batch.producerId() == id && batch.outcome() == null) {
                    producer.nextSequence += batch.records().size();
                    producer.openOffset = producer.openOffset < 0 ? batch.offset() : producer.openOffset;
                } else if (batch.producerId() == id) {
                    producer.markerNumber++;
                    producer.openOffset = -1;
                    producer.epoch += id % 2 == 0 ? 1 : 0;
                    producer.nextSequence = id % 2 == 0 ? 0 : producer.nextSequence;
                }
            }
            return producer;
        }

        /** A random start of a batch from an offset on, or the log end. */
        private long boundaryFrom(long offset) {
            List<Appended> later =
                    model.stream().filter(batch -> batch.offset() >= offset).toList();
            return later.isEmpty() || random.nextInt(3) == 0
                    ? harness.log.logEndOffset()
                    : later.get(random.nextInt(later.size())).offset();
        }

        private void commit() throws IOException {
            harness.flush();
            highWatermark = boundaryFrom(highWatermark);
            if (random.nextBoolean()) {
                harness.checkpoint(highWatermark);
            }
        }

        private void cleanUp() throws IOException {
            boolean deletes = cleanup == Cleanup.DELETE || (cleanup == Cleanup.BOTH && random.nextInt(4) == 0);
            if (deletes) {
                harness.log.advanceLogStart(Math.min(highWatermark, harness.log.logStartOffset() + random.nextInt(15)));
                for (FileDeletionTask segment : harness.log.takeDiscarded()) {
                    segment.run();
                }
            } else if (cleanup != Cleanup.NONE) {
                long mapBytes = random.nextBoolean() ? Compactions.MUCH_MEMORY : 4 * OffsetMap.SLOT_BYTES;
                Compactions.run(harness.log, highWatermark, nowMs, mapBytes);
            }
        }

        private void crash() throws IOException {
            store.clearFault();
            store.crash(random.nextBoolean() ? Loss.ALL : Loss.SOME, random.nextLong());
            open();
        }

        private void restart() throws IOException {
            harness.closeCleanly(highWatermark);
            open();
        }

        private void open() throws IOException {
            boolean isHarmed = random.nextBoolean();
            for (String name : store.list(LogHarness.NAME.toString())) {
                boolean isSnapshot = name.endsWith(".snapshot");
                if (isHarmed && (isSnapshot || name.endsWith(".txnindex")) && random.nextInt(3) == 0) {
                    harm(LogHarness.NAME + "/" + name);
                    knowsProducers &= !isSnapshot || cleanup == Cleanup.NONE;
                }
            }
            harness.open(nowMs);
        }

        private void harm(String path) throws IOException {
            int size = (int) store.sizeBytes(path);
            int kind = size == 0 ? 0 : random.nextInt(3);
            if (kind == 0) {
                store.delete(path);
            } else if (kind == 1) {
                store.cut(path, random.nextInt(size));
            } else {
                store.flipBit(path, random.nextInt(size), random.nextInt(8));
            }
        }

        private void replaceByFollower() throws IOException {
            store = new FaultyFileStore();
            LogHarness follower = LogHarness.created(store, CONFIG);
            Transactions.refill(follower.log, harness.log, nowMs);
            follower.flush();
            follower.checkpoint(highWatermark);
            harness.abandon();
            harness = follower;
        }

        private void compare() throws IOException {
            PartitionLog log = harness.log;
            long start = log.logStartOffset();
            long stable = log.lastStableOffset(highWatermark);
            compareStable(stable, start);
            for (long id = 0; id < PRODUCERS; id++) {
                compareProducer(log.producer(id), standing(id), start);
            }
            List<Seen> committed = committedBelow(stable);
            long from = start + random.nextLong(Math.max(0, stable - start) + 1);
            List<Seen> found = Transactions.readCommitted(log, from, stable, 50 + random.nextInt(700));
            List<Seen> due =
                    committed.stream().filter(record -> record.offset() >= from).toList();
            if (cleanup == Cleanup.NONE || cleanup == Cleanup.DELETE) {
                assertThat(found).isEqualTo(due);
            } else {
                assertThat(new HashSet<>(due).containsAll(found))
                        .as("%s are among %s", found, due)
                        .isTrue();
                assertThat(Compactions.table(found)).isEqualTo(Compactions.table(due));
            }
        }

        /** A replica need not know of a transaction's batches below its log start. */
        private void compareStable(long stable, long start) {
            long lowest = highWatermark;
            long highest = highWatermark;
            Set<Long> decided = new HashSet<>();
            for (Appended batch : model.reversed()) {
                if (batch.outcome() != null && batch.offset() < highWatermark) {
                    decided.add(batch.producerId());
                } else if (batch.outcome() == null
                        && batch.producerId() != PLAIN
                        && !decided.contains(batch.producerId())) {
                    lowest = Math.min(lowest, Math.max(start, batch.offset()));
                    boolean isInLog = batch.offset() + batch.records().size() > start;
                    highest = isInLog ? Math.min(highest, Math.max(start, batch.offset())) : highest;
                }
            }
            assertThat(stable).as("last stable offset").isBetween(lowest, highest);
        }

        private void compareProducer(PartitionProducerStatus found, Standing expected, long start) {
            if (expected.openOffset < 0 || expected.openOffset >= start) {
                assertThat(found.openOffset()).as("%s", found).isEqualTo(expected.openOffset);
            }
            if (knowsProducers) {
                assertThat(found.markerNumber()).as("%s", found).isEqualTo(expected.markerNumber);
            }
        }

        private List<Seen> committedBelow(long end) {
            Map<Long, Outcome> outcomes = new HashMap<>(Map.of(PLAIN, Outcome.COMMIT));
            List<Seen> committed = new ArrayList<>();
            for (Appended batch : model.reversed()) {
                if (batch.outcome() != null) {
                    outcomes.put(batch.producerId(), batch.outcome());
                } else if (batch.offset() < end && outcomes.get(batch.producerId()) == Outcome.COMMIT) {
                    committed.addAll(batch.records().reversed());
                }
            }
            return committed.reversed().stream()
                    .filter(record -> record.offset() < end)
                    .toList();
        }
    }

    @ParameterizedTest
    @EnumSource(Cleanup.class)
    @Tag("seeded")
    void readersGetTheCommittedRecordsAndNoOthers(Cleanup cleanup) throws IOException {
        for (long seed : TestSeeds.of(SEEDS).toArray()) {
            Life life = new Life(seed * 7919L + cleanup.name().length(), cleanup);
            for (int step = 0; step < STEPS; step++) {
                try {
                    life.step();
                } catch (IOException | RuntimeException | AssertionError e) {
                    fail("seed " + seed + ", step " + step + ": " + e, e);
                }
            }
            assertThat(life.highWatermark).isPositive();
        }
    }
}
