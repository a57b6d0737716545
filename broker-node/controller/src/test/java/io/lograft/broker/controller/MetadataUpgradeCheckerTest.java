package io.lograft.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class MetadataUpgradeCheckerTest {
    private static final int OLD = MetadataVersion.OLDEST_SERVED;
    private static final int NEW = MetadataVersion.LATEST;
    private static final List<BrokerId> VOTERS = ids(1, 2, 3);

    private final ClusterImage formed = apply(ClusterImage.empty(), new MetadataCommand.FormCluster("cluster", OLD));

    private static List<BrokerId> ids(int... ids) {
        return IntStream.of(ids).mapToObj(BrokerId::new).toList();
    }

    private static ClusterImage apply(ClusterImage image, MetadataCommand command) {
        long index = image.index() + 1;
        List<MetadataRecord> records =
                MetadataCommandDispatcher.decide(image, index, command).records();
        return image.apply(index, records);
    }

    private static Map<BrokerId, Integer> known(int first, int second, int third) {
        return Map.of(new BrokerId(1), first, new BrokerId(2), second, new BrokerId(3), third);
    }

    @Test
    void waitsForTheLastBrokerOfARollingUpgrade() {
        assertThat(MetadataUpgradeChecker.blockedReason(NEW, formed, VOTERS, known(NEW, NEW, OLD)))
                .contains("broker 3 runs a build that does not know metadata version " + NEW);
        assertThat(MetadataUpgradeChecker.blockedReason(NEW, formed, VOTERS, known(NEW, NEW, NEW + 1)))
                .isEmpty();
    }

    @Test
    void waitsForBrokersWithoutAVoteToo() {
        assertThat(MetadataUpgradeChecker.blockedReason(NEW, formed, ids(1), known(NEW, OLD, NEW)))
                .isPresent();
    }

    @Test
    void aBrokerWithoutAVoteThatIsDownStopsOnlyTheAutomaticRaise() {
        ClusterImage withFourth = apply(
                formed,
                new MetadataCommand.RegisterBroker(
                        new BrokerId(4),
                        new UUID(0, 4),
                        "",
                        new BrokerAddress("host", 4, ""),
                        List.of(new DirectoryId(new UUID(0, 4))),
                        true,
                        false));

        assertThat(MetadataUpgradeChecker.blockedReason(NEW, withFourth, VOTERS, known(NEW, NEW, NEW)))
                .isEmpty();
        assertThat(MetadataUpgradeChecker.reasonToWait(NEW, withFourth, VOTERS, known(NEW, NEW, NEW)))
                .contains("broker 4 is down; start it, or run: lograft metadata upgrade");
        assertThat(MetadataUpgradeChecker.reasonToWait(NEW, formed, VOTERS, known(NEW, NEW, NEW)))
                .isEmpty();
    }

    @Test
    void aVoterThatIsAwayMayRunAnyBuild() {
        assertThat(MetadataUpgradeChecker.blockedReason(NEW, formed, ids(1, 2, 4), known(NEW, NEW, NEW)))
                .contains("broker 4 is not connected, so its version is unknown; start it if it is down");
        assertThat(MetadataUpgradeChecker.blockedReason(NEW, formed, List.of(), known(NEW, NEW, NEW)))
                .isPresent();
    }
}
