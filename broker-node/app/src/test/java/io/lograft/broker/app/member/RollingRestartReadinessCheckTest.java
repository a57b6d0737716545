package io.lograft.broker.app.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.MetadataRecordFixture;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerDirectories;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.Reassignment;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RollingRestartReadinessCheckTest {
    private static final TopicId TOPIC = new TopicId(1, 1);
    private static final BrokerId FIRST = new BrokerId(1);
    private static final BrokerId SECOND = new BrokerId(2);

    @Test
    void onlyABrokersOwnReplicasOutsideTheIsrCount() {
        ClusterImage image = image(1, Optional.empty());
        assertThat(RollingRestartReadinessCheck.describeLaggingReplicas(image, SECOND))
                .isEqualTo("1 replica is not in sync yet, such as orders-0");
        assertThat(RollingRestartReadinessCheck.describeLaggingReplicas(image, FIRST))
                .isEmpty();
        assertThat(RollingRestartReadinessCheck.describeLaggingReplicas(image, new BrokerId(3)))
                .isEmpty();
    }

    @Test
    void aPartitionWithoutALeaderHoldsUpNoRestart() {
        ClusterImage image = image(MetadataRecord.PartitionRecord.NO_LEADER, Optional.empty());
        assertThat(RollingRestartReadinessCheck.describeLaggingReplicas(image, SECOND))
                .isEmpty();
    }

    @Test
    void aReplicaThatIsBeingAddedHoldsUpNoRestart() {
        ClusterImage image =
                image(1, Optional.of(new Reassignment(List.of(SECOND), List.of(SECOND), 0, MoveReason.OPERATOR)));
        assertThat(RollingRestartReadinessCheck.describeLaggingReplicas(image, SECOND))
                .isEmpty();
    }

    @Test
    void aReplicaThatFallsBehindIsADangerOnlyIfItsIsrCanSpareNoMore() {
        assertThat(unready(3, 2, 3)).containsExactly(3);
        assertThat(unready(3, 1, 3)).isEmpty();
        assertThat(RollingRestartReadinessCheck.stopBlockedReason(image(1, Optional.empty()), SECOND))
                .as("of a broker that is not live")
                .contains("orders-0");
    }

    @Test
    void someBrokersStayReadyIfAllFallBehind() {
        assertThat(unready(4, 3, 1, 2, 3, 4)).containsExactly(1, 2);
        assertThat(unready(2, 1, 1, 2)).containsExactly(1);
    }

    /** Each partition is on all brokers, and has one of these outside its ISR. */
    private static List<Integer> unready(int brokerCount, int minimum, int... behind) {
        List<BrokerId> all = Stream.iterate(1, id -> id + 1)
                .limit(brokerCount)
                .map(BrokerId::new)
                .toList();
        List<MetadataRecord> records = new ArrayList<>();
        all.forEach(id -> records.add(MetadataRecordFixture.broker(
                id,
                1,
                new UUID(1, 1),
                new BrokerAddress("host", 7400, ""),
                BrokerDirectories.of(List.of()),
                false,
                false,
                1)));
        records.add(MetadataRecord.TopicRecord.neverRestored(
                TOPIC, "orders", minimum, FlushMode.COMMIT, new TreeMap<>(), false));
        for (int number = 0; number < behind.length; number++) {
            List<BrokerId> isr = new ArrayList<>(all);
            isr.remove(new BrokerId(behind[number]));
            records.add(MetadataRecord.PartitionRecord.unpinned(
                    new PartitionId(TOPIC, number),
                    all.stream()
                            .map(id -> new ReplicaAssignment(id, DirectoryId.UNASSIGNED))
                            .toList(),
                    isr,
                    List.of(),
                    List.of(),
                    isr.getFirst().value(),
                    0,
                    0,
                    -1,
                    Optional.empty()));
        }
        ClusterImage image = ClusterImage.empty().apply(10, records);
        return all.stream()
                .filter(id -> !RollingRestartReadinessCheck.stopBlockedReason(image, id)
                        .isEmpty())
                .map(BrokerId::value)
                .toList();
    }

    /** One partition on two brokers, of which the first is in sync. */
    private static ClusterImage image(int leader, Optional<Reassignment> reassignment) {
        MetadataRecord partition = MetadataRecord.PartitionRecord.unpinned(
                new PartitionId(TOPIC, 0),
                Stream.of(FIRST, SECOND)
                        .map(broker -> new ReplicaAssignment(broker, DirectoryId.UNASSIGNED))
                        .toList(),
                List.of(FIRST),
                List.of(),
                List.of(),
                leader,
                0,
                0,
                -1,
                reassignment);
        MetadataRecord topic =
                MetadataRecord.TopicRecord.neverRestored(TOPIC, "orders", 1, FlushMode.COMMIT, new TreeMap<>(), false);
        return ClusterImage.empty().apply(10, List.of(topic, partition));
    }
}
