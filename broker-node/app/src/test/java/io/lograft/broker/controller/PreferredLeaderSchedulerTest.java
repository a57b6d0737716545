package io.lograft.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.IsrProposalFixture;
import io.lograft.broker.api.ClusterFixture;
import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.ConfigLoader;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.PartitionElectionKind;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Broker 2 is the preferred leader of 60 partitions, and comes back. */
class PreferredLeaderSchedulerTest {
    private final ClusterFixture cluster = new ClusterFixture();
    private PreferredLeaderScheduler leaders;
    private long nowMs;

    private static PreferredLeaderSettings configured(String... settings) throws ConfigException {
        return ConfigLoader.load(Optional.empty(), Map.of(), List.of(settings))
                .metadata()
                .leaderReturn();
    }

    private void start(PreferredLeaderSettings settings) {
        cluster.topic("orders", 180);
        leaders = new PreferredLeaderScheduler(settings, nowMs);
        assertThat(pass(100)).isEmpty();
        cluster.fence(2);
        cluster.restart(2);
    }

    private void catchUp() {
        ClusterImage image = cluster.image();
        TopicImage topic = image.topic("orders").orElseThrow();
        cluster.carryOut(new MetadataCommand.AlterIsr(topic.partitions().stream()
                .map(partition -> IsrProposalFixture.proposal(
                        new PartitionId(topic.id(), partition.partition()),
                        image.broker(new BrokerId(partition.leader()))
                                .orElseThrow()
                                .ref(),
                        partition.leaderEpoch(),
                        partition.partitionEpoch(),
                        image.brokers().values().stream().map(BrokerImage::ref).toList()))
                .toList()));
        assertThat(cluster.image().underReplicatedCount()).isZero();
    }

    /** Lets seconds pass; returns how many leaderships moved in which second since the start. */
    private Map<Long, Integer> pass(int seconds) {
        Map<Long, Integer> steps = new TreeMap<>();
        for (int i = 0; i < seconds; i++) {
            nowMs += PreferredLeaderScheduler.STEP_MS;
            leaders.observe(cluster.image(), nowMs);
            List<PartitionId> step = leaders.nextStep(cluster.image(), nowMs);
            if (!step.isEmpty()) {
                steps.put(nowMs / 1_000, step.size());
                cluster.carryOut(new MetadataCommand.ElectLeaders(step, PartitionElectionKind.PREFERRED));
            }
        }
        return steps;
    }

    @Test
    void theDelayCountsFromCatchingUpAndTheStepsGrow() throws ConfigException {
        start(configured());
        assertThat(pass(99)).as("it is not in sync").isEmpty();
        catchUp();
        assertThat(pass(100)).isEqualTo(Map.of(230L, 2, 231L, 4, 232L, 8, 233L, 16, 234L, 20, 235L, 10));
    }

    @Test
    void aBrokerThatRestartsBetweenTwoLooksWaitsAgain() throws ConfigException {
        start(configured());
        catchUp();
        assertThat(pass(29)).isEmpty();
        cluster.restart(2);
        catchUp();
        assertThat(pass(31)).isEqualTo(Map.of(160L, 2));
    }

    @Test
    void aLongIntervalDelaysTheReturnButDoesNotStretchIt() throws ConfigException {
        start(configured("leader.imbalance.check.interval.seconds=300", "leader.rebalance.delay.ms=0"));
        catchUp();
        assertThat(pass(600)).containsOnlyKeys(300L, 301L, 302L, 303L, 304L, 305L);
    }

    @Test
    void nothingReturnsIfItIsTurnedOff() throws ConfigException {
        start(configured("auto.leader.rebalance.enable=false"));
        catchUp();
        assertThat(pass(100)).isEmpty();
    }
}
