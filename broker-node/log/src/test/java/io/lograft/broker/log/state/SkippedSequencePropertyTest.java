package io.lograft.broker.log.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.record.BatchHeader;
import io.lograft.record.BatchRewriter;
import io.lograft.record.NamedProducerId;
import io.lograft.record.SentSequences;
import io.lograft.testing.TestSeeds;
import io.lograft.testing.TestSize;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares a replica's answers with the plain set of written sequences. Two named producers skip sequences, while the
 * replica leads, follows, is truncated, and is rebuilt from a snapshot and a log that may be compacted. Another leader
 * may have forgotten a name, and so accept any of its sequences.
 */
final class SkippedSequencePropertyTest {
    private static final int SEEDS = TestSize.of(100, 1_000);
    private static final int STEPS = 200;
    private static final long[] IDS = {NamedProducerId.of("relay"), NamedProducerId.of("importer")};

    private final List<Stored> log = new ArrayList<>();
    private ProducerStates states = new ProducerStates();
    private Random random;
    private long startSequence;

    /** A batch with the sequences of its records. The leader did not know the name if it is a first batch. */
    private record Stored(BatchHeader header, List<Long> sequences, boolean isFirst) {}

    static LongStream seeds() {
        return TestSeeds.of(SEEDS).stream();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("seeded")
    void aWrittenSequenceIsNeverRefused(long seed) {
        random = new Random(seed);
        startSequence = random.nextBoolean() ? 0 : (1L << 31) - 100;
        for (int step = 0; step < STEPS; step++) {
            long id = IDS[random.nextInt(IDS.length)];
            switch (random.nextInt(40)) {
                case 0 -> {
                    log.subList(Math.max(0, log.size() - random.nextInt(8)), log.size())
                            .clear();
                    rebuild(0);
                }
                case 1, 2 -> rebuild(30);
                case 3 -> followAfterExpiry(id);
                case 4, 5, 6, 7 -> append(id, newest(id), false);
                default -> lead(id);
            }
            check(id);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("seeded")
    void aLeaderRefusesEverySequenceInTheNewestGapsBetweenBatches(long seed) {
        random = new Random(seed);
        List<List<Long>> gaps = new ArrayList<>();
        lead(IDS[0]);
        for (int step = 0; step < STEPS; step++) {
            long newest = newest(IDS[0]);
            lead(IDS[0]);
            long first = log.getLast().sequences().getFirst();
            if (first > newest + 1) {
                gaps.add(LongStream.range(newest + 1, first).boxed().toList());
            }
            lead(IDS[1]);
        }

        assertThat(gaps.reversed().stream().limit(SkippedSequences.GAPS_KEPT).flatMap(List::stream))
                .isNotEmpty()
                .allMatch(sequence -> answer(IDS[0], sequence) instanceof SequenceCheckResult.Refused);
    }

    private void lead(long id) {
        Stored batch = append(id, newest(id), false);
        states.noteFirst(
                batch.header(), SentSequences.ofNamedProducer(batch.sequences().getFirst(), 0));
    }

    /** The batch begins below the newest sequence, and may end above it. */
    private void followAfterExpiry(long id) {
        append(id, Math.max(startSequence, newest(id) - random.nextInt(60)), true);
    }

    private Stored append(long id, long above, boolean isFirst) {
        List<Long> sequences = new ArrayList<>();
        long sequence = above;
        for (int left = random.nextBoolean() ? 1 : 1 + random.nextInt(4); left > 0; left--) {
            sequence += random.nextInt(3) > 0 ? 1 : 1 + random.nextInt(isFirst ? 100 : 4);
            if (sequences.isEmpty()
                    || NamedProducerId.epochOf(sequence) == NamedProducerId.epochOf(sequences.getFirst())) {
                sequences.add(sequence);
            }
        }
        long offset = log.isEmpty() ? 0 : log.getLast().header().nextOffset();
        Stored batch = new Stored(header(id, sequences.getLast(), sequences.size(), offset), sequences, isFirst);
        log.add(batch);
        states.appended(batch.header(), 0);
        return batch;
    }

    /**
     * Restores a snapshot, and replays the batches after it. Compaction has removed some batches, but none of a
     * producer's last five. It leaves a filler for each, whereas a replay passes over a damaged batch.
     */
    private void rebuild(int removedPercent) {
        int snapshotAt = random.nextInt(log.size() + 1);
        states = new ProducerStates();
        for (int i = 0; i < log.size(); i++) {
            if (i == snapshotAt) {
                states = ProducerStates.of(ProducerSnapshotCodec.decode(ProducerSnapshotCodec.encode(states.entries()))
                        .orElseThrow());
            }
            BatchHeader batch = log.get(i).header();
            long laterCount = log.stream()
                    .skip(i + 1L)
                    .filter(later -> later.header().producerId() == batch.producerId())
                    .count();
            if (laterCount < ProducerStates.BATCHES_KEPT || random.nextInt(100) >= removedPercent) {
                states.appended(batch, 0);
            } else if (random.nextBoolean()) {
                states.appended(
                        BatchHeader.read(BatchRewriter.filler(batch.baseOffset(), batch.lastOffset(), 0), 0), 0);
            }
        }
    }

    private void check(long id) {
        List<Stored> known = sinceExpiry(id);
        // Until then the cache may hold batches from both sides of an expiry, which only the leader has noticed.
        if (known.size() < ProducerStates.BATCHES_KEPT
                && !known.isEmpty()
                && known.getFirst().isFirst()) {
            return;
        }
        Set<Long> written =
                known.stream().flatMap(batch -> batch.sequences().stream()).collect(Collectors.toSet());
        assertThat(written).allMatch(sequence -> answer(id, sequence) instanceof SequenceCheckResult.Duplicate);
    }

    private List<Stored> sinceExpiry(long id) {
        List<Stored> own = new ArrayList<>();
        for (Stored batch : log) {
            if (batch.header().producerId() == id) {
                if (batch.isFirst()) {
                    own.clear();
                }
                own.add(batch);
            }
        }
        return own;
    }

    private long newest(long id) {
        List<Stored> own = sinceExpiry(id);
        return own.isEmpty() ? startSequence : own.getLast().sequences().getLast();
    }

    private SequenceCheckResult answer(long id, long sequence) {
        return states.check(header(id, sequence, 1, 0));
    }

    private static BatchHeader header(long id, long lastSequence, int count, long offset) {
        long base = lastSequence - (count - 1);
        return new BatchHeader(
                offset,
                BatchHeader.SIZE_BYTES + count,
                1,
                0,
                (short) 0,
                count - 1,
                5,
                5,
                id,
                NamedProducerId.epochOf(base),
                NamedProducerId.baseSequenceOf(base),
                count);
    }
}
