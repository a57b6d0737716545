package io.lograft.metadata.control;

import static io.lograft.metadata.control.MetadataWorld.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.EpochGap;
import io.lograft.metadata.command.IsrProposal;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.PartitionElectionKind;
import io.lograft.metadata.command.PartitionTarget;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Elections after a power cut, with the commit modes QUORUM and OS. */
class PowerLossElectionTest {
    private static final int NOBODY = 0;
    private static final long COMMITTED_END = 900;
    private static final long SHORT_END = 400;

    private final MetadataWorld world = MetadataWorld.withBrokers(3);
    private PartitionId id;

    /** Every order of return, with every choice of a broker, of which the first few were fenced in time. */
    static List<Arguments> outages() {
        List<List<Integer>> orders = List.of(
                List.of(1, 2, 3),
                List.of(1, 3, 2),
                List.of(2, 1, 3),
                List.of(2, 3, 1),
                List.of(3, 1, 2),
                List.of(3, 2, 1));
        List<Arguments> outages = new ArrayList<>();
        for (List<Integer> order : orders) {
            for (int broker = 1; broker <= 3; broker++) {
                for (int fencedCount = 0; fencedCount <= 3; fencedCount++) {
                    outages.add(Arguments.of(order, broker, fencedCount));
                }
            }
        }
        return outages;
    }

    @ParameterizedTest
    @MethodSource("outages")
    @Tag("slow")
    void withQuorumTheSlowDiskNeverLeadsWhicheverDiskIsLost(List<Integer> order, int slow, int fencedCount) {
        for (int wiped = NOBODY; wiped <= 3; wiped++) {
            createTopic("topic" + wiped, FlushMode.QUORUM);
            fenceInTurns(fencedCount);
            for (int broker : order) {
                world.start(broker, broker == wiped ? lostDisk() : tail(broker == slow ? SHORT_END : COMMITTED_END));
            }

            assertThat(partition().leader()).isPositive().isNotIn(slow, wiped);
            assertThat(partition().lastUncleanEpoch()).isNegative();
        }
    }

    @ParameterizedTest
    @MethodSource("outages")
    void withOsTheLongestLogLeads(List<Integer> order, int longest, int fencedCount) {
        begin(FlushMode.OS);
        fenceInTurns(fencedCount);

        order.forEach(broker -> world.start(broker, tail(broker == longest ? COMMITTED_END : SHORT_END)));

        assertThat(partition().leader()).isEqualTo(longest);
        assertThat(partition().isUnclean()).isTrue();
    }

    @Test
    void withQuorumOneReplicaWaitsForASecondAndOnlyAWhileForTheThird() {
        begin(FlushMode.QUORUM);
        world.fence(1, 2, 3);
        world.start(1, tail(SHORT_END));
        assertThat(partition().hasLeader()).isFalse();

        world.start(2, tail(COMMITTED_END));

        assertThat(partition().hasLeader()).as("before the wait has ended").isFalse();
        world.submit(new MetadataCommand.ElectLeaders(List.of(id), PartitionElectionKind.AFTER_WAIT));

        assertThat(partition().isr()).isEqualTo(ids(2));
        assertThat(partition().eligible()).isEqualTo(ids(3));
    }

    @Test
    void aFormerMemberStaysEligibleUntilTheLeaderConfirmsTheSmallerIsr() {
        begin(FlushMode.QUORUM);
        world.fence(3);
        propose(FlushMode.QUORUM, 1, 2);
        assertThat(partition().eligible()).isEqualTo(ids(3));

        propose(FlushMode.COMMIT, 1, 2);

        assertThat(partition().eligible()).isEmpty();
        assertThat(partition().commitMode()).isEqualTo(FlushMode.COMMIT);
    }

    @Test
    void anIsrBelowTheMinimumConfirmsNothing() {
        begin(FlushMode.QUORUM);

        propose(FlushMode.COMMIT, 1);

        assertThat(partition().eligible()).isEqualTo(ids(2, 3));
        assertThat(partition().commitMode()).isEqualTo(FlushMode.QUORUM);
    }

    @Test
    void aDoubtfulReplicaThatLosesItsDiskNoLongerCounts() {
        begin(FlushMode.QUORUM);
        world.fence(1, 2, 3);
        world.start(1, tail(COMMITTED_END));
        world.start(1, lostDisk());

        world.start(2, tail(SHORT_END));

        assertThat(partition().hasLeader()).isFalse();
    }

    @Test
    void aReassignmentDropsAReplicaOnlyAfterTheFsyncs() {
        begin(FlushMode.QUORUM);
        reassignTo(1, 2);
        assertThat(partition().replicas()).hasSize(3);

        propose(FlushMode.COMMIT, 1, 2, 3);

        assertThat(partition().replicaIds()).isEqualTo(ids(1, 2));
    }

    @Test
    void anOperatorCanShrinkAPartitionToItsLastReplica() {
        begin(FlushMode.QUORUM);
        world.fence(2, 3);

        reassignTo(1);
        assertThat(partition().replicas())
                .as("before the leader has confirmed its fsyncs")
                .hasSize(3);
        propose(FlushMode.COMMIT, 1);

        assertThat(partition().replicaIds()).isEqualTo(ids(1));
    }

    @Test
    void leavingQuorumMakesPendingProposalsStale() {
        begin(FlushMode.QUORUM);
        IsrProposal pending = world.proposal(id, 1, 2, 3);

        world.submit(alter("os"));

        assertThat(world.propose(pending).isOk()).isFalse();
    }

    @Test
    void quorumNeedsItsMetadataVersion() {
        world.useVersion(7);
        world.topic("orders", 1, 3, Map.of());

        assertThat(world.submit(alter("quorum")).error()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
    }

    private static MetadataCommand alter(String mode) {
        return new MetadataCommand.AlterTopic(
                "orders", new TreeMap<>(Map.of("flush.mode", mode)), new TreeSet<>(), false);
    }

    private void begin(FlushMode mode) {
        createTopic("orders", mode);
    }

    private void createTopic(String name, FlushMode mode) {
        id = world.topic(name, 1, 3, Map.of("flush.mode", mode.name().toLowerCase(Locale.ROOT)));
        propose(mode, 1, 2, 3);
    }

    private void propose(FlushMode mode, int... members) {
        IsrProposal plain = world.proposal(id, members);
        IsrProposal proposal = new IsrProposal(
                id, plain.leader(), plain.leaderEpoch(), plain.partitionEpoch(), plain.members(), mode, EpochGap.NONE);
        assertThat(world.propose(proposal).isOk()).isTrue();
    }

    private void reassignTo(int... brokers) {
        world.submit(new MetadataCommand.ReassignPartitions(List.of(new PartitionTarget(id, ids(brokers))), 0, false));
    }

    private void fenceInTurns(int count) {
        for (int broker = 1; broker <= count; broker++) {
            world.fence(broker);
        }
    }

    private LostReplica tail(long logEndOffset) {
        return LostReplica.withoutMissingLog(id, LostReplica.Cause.UNFLUSHED_TAIL, 0, logEndOffset);
    }

    private LostReplica lostDisk() {
        return LostReplica.withoutMissingLog(id, LostReplica.Cause.DISK, -1, 0);
    }

    private PartitionImage partition() {
        return world.partition(id);
    }
}
