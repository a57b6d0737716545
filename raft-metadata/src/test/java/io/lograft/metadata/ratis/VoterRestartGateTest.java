package io.lograft.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.ratis.VoterRestartGate.Doubt;
import io.lograft.metadata.ratis.VoterRestartGate.LastEntry;
import io.lograft.metadata.ratis.VoterRestartGate.Progress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class VoterRestartGateTest {
    private static final long WAIT_MS = 10_000;
    private static final QuorumTimings TIMINGS = QuorumTimings.several().withRestartWait(WAIT_MS);
    private static final Set<String> THREE = Set.of("a", "b", "c");
    private static final LastEntry OLD = new LastEntry(2, 10);
    private static final LastEntry NEW = new LastEntry(3, 12);

    private static VoterRestartGate gate(Doubt doubt) {
        return new VoterRestartGate(doubt, TIMINGS, 0);
    }

    /** Tries each set of answers. The floor is known exactly if no majority of this voter and silent ones exists. */
    @Test
    void theFloorIsKnownOnceEveryMajorityWithThisVoterHasAnswered() {
        for (int size = 1; size <= 7; size++) {
            Set<String> voters =
                    IntStream.range(0, size).mapToObj(Integer::toString).collect(Collectors.toSet());
            for (int answered = 0; answered < size; answered++) {
                VoterRestartGate gate = gate(Doubt.RESTART);
                IntStream.rangeClosed(1, answered).forEach(id -> gate.answered("" + id, new Progress(2, OLD), 0));

                gate.update("0", voters, OLD, 0);

                boolean isMajorityUnheard = size > 1 && size - answered > size / 2;
                assertThat(gate.isOpen()).as("%d of %d", answered, size).isEqualTo(!isMajorityUnheard);
            }
        }
    }

    @Test
    void belowItsFloorAVoterActsAsIfItHadThatLog() {
        VoterRestartGate gate = gate(Doubt.RESTART);
        assertThat(gate.admitsLeader(3, 12, 0)).isFalse();
        assertThat(gate.admitsCandidate(NEW)).isFalse();
        gate.answered("b", new Progress(3, NEW), 0);
        gate.answered("c", new Progress(2, OLD), 0);

        gate.update("a", THREE, OLD, 0);

        assertThat(gate.isOpen()).isFalse();
        assertThat(List.of(gate.admitsCandidate(OLD), gate.admitsCandidate(NEW)))
                .containsExactly(false, true);
        assertThat(List.of(gate.mayVoteIn(3), gate.mayVoteIn(4))).containsExactly(false, true);
        assertThat(List.of(gate.admitsLeader(2, 10, 0), gate.admitsLeader(3, 12, 0)))
                .containsExactly(false, true);
        gate.answered("b", new Progress(3, new LastEntry(3, 99)), 1);
        gate.update("a", THREE, NEW, 1);
        assertThat(gate.isOpen()).as("later entries do not raise the floor").isTrue();
    }

    @Test
    void theWaitIgnoresOnlyAVoterThatIsSilent() {
        VoterRestartGate gate = gate(Doubt.RESTART);
        gate.answered("b", new Progress(3, NEW), WAIT_MS);

        gate.update("a", THREE, OLD, WAIT_MS);
        assertThat(List.of(gate.isOpen(), gate.admitsCandidate(NEW))).containsExactly(false, true);

        gate.update("a", THREE, OLD, 2 * WAIT_MS + 1);
        assertThat(gate.isOpen()).isTrue();
    }

    @Test
    void aVoterThatHasLostEntriesNeitherStopsWaitingNorVouchesForItsLog() {
        VoterRestartGate gate = gate(Doubt.LOSS);
        gate.answered("c", new Progress(2, OLD), 0);

        gate.update("a", THREE, OLD, 100 * WAIT_MS);
        assertThat(gate.awaited("a", THREE)).containsExactly("b");
        assertThat(gate.answer(new Progress(2, OLD))).isEmpty();

        gate.answered("b", new Progress(3, NEW), 100 * WAIT_MS);
        gate.update("a", THREE, OLD, 100 * WAIT_MS);
        assertThat(gate.answer(new Progress(2, OLD))).contains(new Progress(3, NEW));
    }

    /**
     * Tries each voter as away, as restarted and as knowing of a loss, and gives the best log to each in turn. While a
     * voter is away, those that know of a loss do not confirm each other.
     */
    @Test
    void votersThatAreAllReachableContinueWithTheBestLogUnlessAllHaveLostEntries() {
        for (int size = 2; size <= 5; size++) {
            for (int combination = 0; combination < Math.pow(3, size); combination++) {
                for (int best = 0; best < size; best++) {
                    check(
                            Integer.toString(combination + (int) Math.pow(3, size), 3)
                                    .substring(1),
                            best);
                }
            }
        }
    }

    /** {@code kinds} has a digit for each voter: 0 is away, 1 has restarted, and 2 knows of a loss. */
    private static void check(String kinds, int best) {
        Set<String> voters =
                IntStream.range(0, kinds.length()).mapToObj(Integer::toString).collect(Collectors.toSet());
        Map<String, VoterRestartGate> gates = new TreeMap<>();
        for (int id = 0; id < kinds.length(); id++) {
            if (kinds.charAt(id) != '0') {
                gates.put("" + id, gate(kinds.charAt(id) == '1' ? Doubt.RESTART : Doubt.LOSS));
            }
        }
        Function<String, LastEntry> logOf = id -> id.equals("" + best) ? NEW : OLD;
        for (int round = 0; round < kinds.length(); round++) {
            gates.forEach((self, gate) -> {
                gates.forEach((other, asked) -> {
                    if (!other.equals(self)) {
                        asked.answer(new Progress(3, logOf.apply(other)))
                                .ifPresentOrElse(answer -> gate.answered(other, answer, 0), () -> gate.declined(other));
                    }
                });
                gate.update(self, voters, logOf.apply(self), 0);
            });
        }
        long vouching = kinds.chars().filter(kind -> kind == '1').count();
        gates.forEach((self, gate) -> {
            String what = "voter " + self + " of " + kinds + ", with the best log at " + best;
            assertThat(gate.haveAllLostEntries(self, voters)).as(what).isEqualTo(kinds.matches("2+"));
            if (!kinds.contains("0")) {
                assertThat(gate.admitsCandidate(NEW)).as(what).isEqualTo(vouching > 0);
                // Among more than three voters, an entry that only one other voter has cannot have been committed.
                if (self.equals("" + best) || kinds.length() <= 3) {
                    assertThat(gate.isOpen()).as(what).isEqualTo(vouching > 0 && self.equals("" + best));
                }
            } else if (vouching < kinds.length() / 2) {
                assertThat(gate.admitsCandidate(NEW)).as(what).isFalse();
            }
        });
    }

    @Test
    void aLeaderCountsOnceItHasLedWithoutThisVoterAndWithoutAPause() {
        VoterRestartGate gate = gate(Doubt.LOSS);
        assertThat(gate.admitsLeader(3, 12, 0)).isFalse();
        for (long nowMs = 60_000; nowMs < 64_800; nowMs += 200) {
            assertThat(gate.admitsLeader(3, 12, nowMs)).isFalse();
        }

        assertThat(gate.admitsLeader(3, 12, 64_800)).isTrue();

        gate.update("a", THREE, OLD, 64_800);
        assertThat(gate.isOpen()).isFalse();
        gate.update("a", THREE, NEW, 64_800);
        assertThat(gate.isOpen()).isTrue();
    }
}
