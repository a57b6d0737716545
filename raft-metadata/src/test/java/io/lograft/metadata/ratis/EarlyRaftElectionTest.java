package io.lograft.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.ratis.EarlyRaftElection.LogEnd;
import io.lograft.metadata.ratis.EarlyRaftElection.PreVote;
import io.lograft.metadata.ratis.EarlyRaftElection.Step;
import io.lograft.metadata.ratis.EarlyRaftElection.Suspicion;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EarlyRaftElectionTest {
    private static final long PATIENCE_MS = 400;
    private static final long TERM = 7;
    private static final LogEnd OWN = log(2, TERM, 50);
    private static final LogEnd PEER = log(3, TERM, 50);

    private final EarlyRaftElection election = new EarlyRaftElection(PATIENCE_MS);

    private static LogEnd log(int voter, long term, long index) {
        return new LogEnd(new BrokerId(voter), term, index);
    }

    private static PreVote granted(LogEnd log) {
        return new PreVote(log, TERM, true);
    }

    private static PreVote refused(LogEnd log) {
        return new PreVote(log, TERM, false);
    }

    private Suspicion convince() {
        Suspicion doubt = election.streamEnded(TERM, 0).orElseThrow();
        election.portClosed(doubt);
        return doubt;
    }

    @Test
    void standsOnlyOnceAMajorityHasLostTheLeader() {
        Suspicion doubt = convince();

        assertThat(election.evaluatePreVotes(doubt, OWN, 3, List.of(), 1)).isEqualTo(Step.ASK_AGAIN);
        assertThat(election.evaluatePreVotes(doubt, OWN, 3, List.of(refused(PEER)), 1))
                .isEqualTo(Step.ASK_AGAIN);
        assertThat(election.evaluatePreVotes(doubt, OWN, 3, List.of(granted(PEER)), 1))
                .isEqualTo(Step.STAND);
        assertThat(election.evaluatePreVotes(doubt, OWN, 2, List.of(), 1)).isEqualTo(Step.ASK_AGAIN);
        assertThat(election.evaluatePreVotes(doubt, OWN, 4, List.of(granted(PEER)), 1))
                .isEqualTo(Step.ASK_AGAIN);
        assertThat(election.evaluatePreVotes(doubt, OWN, 5, List.of(granted(PEER), refused(log(4, TERM, 50))), 1))
                .isEqualTo(Step.ASK_AGAIN);
        assertThat(election.evaluatePreVotes(doubt, OWN, 5, List.of(granted(PEER), granted(log(4, TERM, 50))), 1))
                .isEqualTo(Step.STAND);
    }

    @Test
    void aBrokenStreamAloneIsNoReasonToStandOrToGrant() {
        Suspicion doubt = election.streamEnded(TERM, 0).orElseThrow();

        assertThat(election.grants(PEER, OWN, TERM, 1)).isFalse();
        assertThat(election.evaluatePreVotes(doubt, OWN, 3, List.of(granted(PEER)), 1))
                .isEqualTo(Step.LEAVE_TO_OTHERS);
    }

    @Test
    void aLeaderThatIsHeardIsTrustedThoughItsPortRefuses() {
        Suspicion doubt = convince();

        election.leaderHeard(TERM);

        assertThat(election.isOpen(doubt, 1)).isFalse();
        assertThat(election.grants(PEER, OWN, TERM, 1)).isFalse();
        assertThat(election.evaluatePreVotes(doubt, OWN, 3, List.of(granted(PEER)), 1))
                .isEqualTo(Step.LEAVE_TO_OTHERS);
    }

    @Test
    void theProbeOfAnEarlierSuspicionDoesNotCount() {
        Suspicion earlier = convince();
        election.leaderHeard(TERM);
        assertThat(election.streamEnded(TERM, 0)).isPresent();

        election.portClosed(earlier);

        assertThat(election.grants(PEER, OWN, TERM, 1)).isFalse();
    }

    @Test
    void aSecondStreamAndADeposedLeaderLeaveTheSuspicionAsItIs() {
        convince();

        assertThat(election.streamEnded(TERM, 1)).isEmpty();
        assertThat(election.streamEnded(TERM - 1, 1)).isEmpty();
        election.leaderHeard(TERM - 1);

        assertThat(election.grants(PEER, OWN, TERM, 1)).isTrue();
    }

    @Test
    void aSuspicionEndsWithThePatience() {
        Suspicion doubt = convince();

        assertThat(election.isOpen(doubt, PATIENCE_MS - 1)).isTrue();
        assertThat(election.isOpen(doubt, PATIENCE_MS)).isFalse();
        assertThat(election.grants(PEER, OWN, TERM, PATIENCE_MS)).isFalse();
        assertThat(election.streamEnded(TERM, PATIENCE_MS)).isPresent();
    }

    @Test
    void grantsOnlyInTheLostLeadersTermAndToALogThatIsNotBehind() {
        convince();

        assertThat(election.grants(log(3, TERM, 51), OWN, TERM, 1)).isTrue();
        assertThat(election.grants(log(3, TERM, 49), OWN, TERM, 1)).isFalse();
        assertThat(election.grants(log(3, TERM - 1, 60), OWN, TERM, 1)).isFalse();
        assertThat(election.grants(PEER, OWN, TERM + 1, 1)).isFalse();
    }

    @Test
    void doesNotDisturbAnElectionThatHasBegun() {
        List<PreVote> answers = List.of(new PreVote(PEER, TERM + 1, true));

        assertThat(election.evaluatePreVotes(convince(), OWN, 3, answers, 1)).isEqualTo(Step.LEAVE_TO_OTHERS);
    }

    @Test
    void exactlyOneOfTheFollowersStandsAndNoLogIsAheadOfIts() {
        Suspicion doubt = convince();
        Random random = new Random(1);
        for (int round = 0; round < 500; round++) {
            int voterCount = random.nextBoolean() ? 3 : 5;
            List<LogEnd> logs = IntStream.range(1, voterCount)
                    .mapToObj(voter -> log(voter, TERM - random.nextInt(2), 50 + random.nextInt(2)))
                    .toList();

            List<LogEnd> standing = logs.stream()
                    .filter(own ->
                            election.evaluatePreVotes(doubt, own, voterCount, answersTo(own, logs), 1) == Step.STAND)
                    .toList();

            assertThat(standing).as("of %s", logs).hasSize(1);
            assertThat(answersTo(standing.getFirst(), logs)).allMatch(PreVote::isGranted);
        }
    }

    private List<PreVote> answersTo(LogEnd candidate, List<LogEnd> logs) {
        return logs.stream()
                .filter(other -> !other.equals(candidate))
                .map(other -> new PreVote(other, TERM, election.grants(candidate, other, TERM, 1)))
                .toList();
    }
}
