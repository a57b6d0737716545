package io.lograft.metadata.ratis;

import io.lograft.testing.TestSeeds;
import io.lograft.testing.TestSize;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * No fault of one voter's disk changes what the quorum has agreed, and no power cut stops it. Each seed runs real voters
 * through crashes, power cuts, cut links, snapshots and a change of voters. A power cut stores any of the unflushed sectors.
 * The seed fixes the steps, but not the timing of the threads, so a failure prints the steps.
 */
@Isolated
@Timeout(600)
@Tag("slow")
@Tag("seeded")
final class QuorumFaultsTest {
    private static final int ROUNDS = 3;
    private static final int STEPS = 5;

    @TempDir
    private Path dir;

    private interface Round {
        void play(FaultyQuorum quorum, Random random) throws Exception;
    }

    static LongStream seeds() {
        return TestSeeds.of(TestSize.of(1, 6)).stream();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theQuorumComesBackWithAllThatItHasAgreed(long seed) throws Exception {
        play(seed, seed % 2 == 0 ? 5 : 3, QuorumFaultsTest::strikeOneDisk);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aPowerCutAloneNeverStopsASingleVoter(long seed) throws Exception {
        play(seed, 1, QuorumFaultsTest::cutPower);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("long")
    void aPowerCutAloneNeverStopsSeveralVoters(long seed) throws Exception {
        play(seed, seed % 2 == 0 ? 5 : 3, QuorumFaultsTest::cutPower);
    }

    private void play(long seed, int voters, Round round) throws Exception {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        try (FaultyQuorum quorum = new FaultyQuorum(dir, voters, FaultyQuorum.ENDLESS_WAIT_MS)) {
            try {
                for (int count = 0; count < ROUNDS; count++) {
                    round.play(quorum, random);
                }
            } catch (AssertionError | IOException | RuntimeException failed) {
                throw new AssertionError("-Dtests.seed=" + seed + " has failed after: " + quorum, failed);
            }
        }
    }

    private static void cutPower(FaultyQuorum quorum, Random random) throws IOException {
        quorum.mustWrite(random.nextInt(1, 30));
        quorum.losePowerDuringWrite(random);
        quorum.healAndCheck();
    }

    private static void strikeOneDisk(FaultyQuorum quorum, Random random) throws Exception {
        int victim = draw(quorum.members(), random);
        quorum.write(random.nextInt(1, 30));
        quorum.copy(victim);
        quorum.healAndCheck();
        if (random.nextInt(4) == 0) {
            quorum.replaceFollower(draw(othersOf(victim, quorum), random));
        }
        for (int step = 0; step < STEPS; step++) {
            disturb(quorum, random);
        }
        if (random.nextInt(5) == 0) {
            strikeWhileRunning(quorum, victim, random);
        } else {
            strikeAfterCrash(quorum, victim, random);
        }
        quorum.healAndCheck();
    }

    /** Most steps leave a majority, which goes on without a lagging voter. */
    private static void disturb(FaultyQuorum quorum, Random random) throws IOException {
        int voter = draw(quorum.members(), random);
        switch (random.nextInt(8)) {
            case 0 -> quorum.crash(List.of(voter));
            case 1 -> quorum.start(voter);
            case 2 -> quorum.cut(voter, draw(quorum.members(), random));
            case 3 -> quorum.checkpoint(voter);
            default -> quorum.write(random.nextInt(1, random.nextBoolean() ? 5 : 70));
        }
    }

    /** The others stay up, lag or crash too. They return in any order, and each may find a controller without the rest. */
    private static void strikeAfterCrash(FaultyQuorum quorum, int victim, Random random) throws IOException {
        List<Integer> order = new ArrayList<>(othersOf(victim, quorum));
        Collections.shuffle(order, random);
        if (random.nextBoolean()) {
            quorum.crash(order.subList(0, order.size() / 2));
            quorum.write(random.nextInt(1, 50));
        }
        if (random.nextInt(3) == 0) {
            quorum.losePowerDuringWrite(random);
        } else {
            crashSome(quorum, victim, random);
        }
        quorum.strike(victim, draw(List.of(VoterDiskFault.values()), random), random);
        quorum.links.heal();
        quorum.start(victim);
        for (int id : order.subList(0, order.size() / 2)) {
            quorum.start(id);
        }
        quorum.write(random.nextInt(1, 10));
    }

    private static void crashSome(FaultyQuorum quorum, int victim, Random random) throws IOException {
        List<Integer> crashed = quorum.members().stream()
                .filter(id -> id == victim || random.nextInt(4) > 0)
                .toList();
        quorum.crash(crashed);
        for (int id : crashed) {
            if (random.nextInt(3) == 0) {
                quorum.losePower(id, random);
            }
        }
    }

    /** A lagging voter may need the damaged file. The restart at the end finds the damage if nothing else has. */
    private static void strikeWhileRunning(FaultyQuorum quorum, int victim, Random random) throws IOException {
        try {
            quorum.strike(victim, VoterDiskFault.CHANGED_BIT, random);
        } catch (NoSuchFileException | UncheckedIOException purgedMeanwhile) {
            return;
        }
        quorum.healAndCheck();
        quorum.crash(List.of(victim));
    }

    private static List<Integer> othersOf(int voter, FaultyQuorum quorum) {
        return quorum.members().stream().filter(id -> id != voter).toList();
    }

    private static <T> T draw(List<T> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
