package io.lograft.metadata.control;

import static io.lograft.metadata.control.MetadataWorld.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.command.HealthVerdict.Kind;
import io.lograft.metadata.command.HealthVerdict.Stage;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.PartitionTarget;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** What verdicts do to partitions. Broker 1 leads the partition at first, and its minimum is 2. */
final class SickReplicaPolicyTest {
    private final MetadataWorld world = MetadataWorld.withBrokers(3);
    private final PartitionId id = world.topic("orders", 6, 3, Map.of());

    private void judge(int broker, Kind kind, Stage stage) {
        world.submit(new MetadataCommand.JudgeBroker(
                world.ref(broker),
                List.of(new HealthVerdict(MetadataWorld.directory(broker), kind, "it ails", stage, 1, 15_000))));
    }

    private boolean mayJoin(int broker) {
        return new SickReplicaPolicy(world.image(), world.partition(id)).mayBeInSync(new BrokerId(broker), 2);
    }

    private List<PartitionImage> partitions(String topic) {
        return world.topic(topic).orElseThrow().partitions();
    }

    @Test
    void aSickDiskLeavesAllIsrsInOneCommandAndStaysOut() {
        judge(1, Kind.SLOW_DISK, Stage.EXCLUDED);

        assertThat(partitions("orders"))
                .allSatisfy(partition -> assertThat(partition.isr()).hasSameElementsAs(ids(2, 3)));
        assertThat(mayJoin(1)).isFalse();
        world.propose(world.proposal(id, 1, 2, 3));
        assertThat(world.partition(id).isr()).isEqualTo(ids(2, 3));
    }

    @Test
    void aBatchOfTopicChangesIsDecidedWhileABrokerHasAVerdict() {
        judge(1, Kind.SLOW_DISK, Stage.EXCLUDED);

        world.submit(new MetadataCommand.ChangeTopics(List.of(retain("5000"), retain("6000"))));

        assertThat(world.topic("orders").orElseThrow().configs()).containsEntry("retention.ms", "6000");
    }

    private static MetadataCommand retain(String ms) {
        return new MetadataCommand.AlterTopic(
                "orders", new TreeMap<>(Map.of("retention.ms", ms)), new TreeSet<>(), false);
    }

    @Test
    void aVerdictThatIsNotEnforcedMovesNothing() {
        List<PartitionImage> before = partitions("orders");
        judge(1, Kind.HUNG_DISK, Stage.ADVISED);
        judge(2, Kind.HUNG_DISK, Stage.WIDESPREAD);
        assertThat(partitions("orders")).isEqualTo(before);
    }

    @Test
    void anIsrThatNeedsTheSickReplicaKeepsItAsAFollower() {
        world.fence(3);
        judge(1, Kind.SLOW_DISK, Stage.EXCLUDED);

        assertThat(world.partition(id).isr()).isEqualTo(ids(1, 2));
        assertThat(world.partition(id).leader()).isEqualTo(2);
        assertThat(PreferredLeaderElector.misplaced(world.image())).isEmpty();

        world.start(3);
        world.propose(world.proposal(id, 1, 2, 3));
        assertThat(world.partition(id).isr()).isEqualTo(ids(2, 3));
    }

    @Test
    void theLastLeaderStaysUntilAnEligibleReplicaReturns() {
        world.fence(2, 3);
        judge(1, Kind.HUNG_DISK, Stage.EXCLUDED);
        assertThat(world.partition(id).leader()).isEqualTo(1);

        world.start(2);
        assertThat(world.partition(id).leader()).isEqualTo(2);
        assertThat(world.partition(id).eligible()).isEqualTo(ids(1, 3));
    }

    @Test
    void aRecoveredReplicaTakesOverFromASickIsrWhichMayJoinItAgain() {
        judge(3, Kind.SLOW_DISK, Stage.EXCLUDED);
        judge(2, Kind.SLOW_DISK, Stage.EXCLUDED);
        judge(1, Kind.HUNG_DISK, Stage.EXCLUDED);
        assertThat(world.partition(id).isr()).isEqualTo(ids(1, 2));

        world.submit(new MetadataCommand.JudgeBroker(world.ref(3), List.of()));

        assertThat(world.partition(id).leader()).isEqualTo(3);
        assertThat(world.partition(id).isr()).isEqualTo(ids(3));
        assertThat(mayJoin(2)).isTrue();
        world.propose(world.proposal(id, 2, 3));
        assertThat(world.partition(id).isr()).isEqualTo(ids(2, 3));
    }

    @Test
    void aReassignmentEndsWhenItsTargetReplacesASickLeader() {
        world.fence(2, 3);
        world.submit(new MetadataCommand.ReassignPartitions(List.of(new PartitionTarget(id, ids(2))), 0, false));
        judge(1, Kind.HUNG_DISK, Stage.EXCLUDED);
        assertThat(world.partition(id).reassignment()).isPresent();

        world.start(2);

        assertThat(world.partition(id).replicaIds()).isEqualTo(ids(2));
        assertThat(world.partition(id).reassignment()).isEmpty();
    }

    @Test
    void aSlowReplicaTakesThePlaceOfAHungOne() {
        judge(1, Kind.SLOW_DISK, Stage.EXCLUDED);
        judge(2, Kind.HUNG_DISK, Stage.EXCLUDED);
        assertThat(mayJoin(1)).isTrue();

        world.propose(world.proposal(id, 1, 2, 3));
        assertThat(world.partition(id).isr()).isEqualTo(ids(1, 3));
        assertThat(world.partition(id).leader()).isEqualTo(3);
    }

    @Test
    void aNewTopicAvoidsTheSickBrokerOrDoesNotWaitForIt() {
        judge(1, Kind.HUNG_DISK, Stage.EXCLUDED);
        world.topic("two", 6, 2, Map.of());
        world.topic("three", 6, 3, Map.of());

        assertThat(partitions("two")).noneMatch(partition -> partition.isReplica(new BrokerId(1)));
        assertThat(partitions("three")).allSatisfy(partition -> {
            assertThat(partition.isr()).hasSameElementsAs(ids(2, 3));
            assertThat(partition.partitionEpoch()).isZero();
        });
    }

    @Test
    void aRestartEndsTheVerdictAndALateOneIsRefused() {
        judge(1, Kind.HUNG_DISK, Stage.EXCLUDED);
        MetadataCommand late = new MetadataCommand.JudgeBroker(
                world.ref(1), world.image().brokers().get(new BrokerId(1)).verdicts());
        world.start(1);

        assertThat(world.submit(late).error()).isEqualTo(ErrorCode.STALE_BROKER_EPOCH);
        assertThat(mayJoin(1)).isTrue();
    }
}
