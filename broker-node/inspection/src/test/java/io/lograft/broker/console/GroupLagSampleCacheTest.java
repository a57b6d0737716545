package io.lograft.broker.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.group.GroupDescription;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class GroupLagSampleCacheTest {
    private final GroupLagSampleCache samples = new GroupLagSampleCache();

    @Test
    void aSampleIsComparedOnlyAfterAHealthyConsumerWouldHaveCommitted() {
        samples.before("alice", group(5), 0);

        assertThat(samples.before("alice", group(6), 9_000).group().partitions())
                .isEmpty();
        GroupLagSampleCache.Earlier earlier = samples.before("alice", group(7), 12_000);
        assertThat(earlier.group().partitions()).isEqualTo(group(5).partitions());
        assertThat(earlier.passed()).isEqualTo(Duration.ofSeconds(12));
        assertThat(samples.before("alice", group(8), 13_000).passed()).isEqualTo(Duration.ofSeconds(13));
    }

    @Test
    void aPartitionThatHadNoLagCannotBeStuckSinceThen() {
        samples.before("alice", group(0), 0);

        assertThat(samples.before("alice", group(1), 20_000).group().partitions())
                .isEmpty();
    }

    @Test
    void aUserGetsNoSampleOfAnother() {
        samples.before("alice", group(5), 0);

        assertThat(samples.before("bob", group(5), 20_000).group().partitions()).isEmpty();
    }

    private static GroupDescription group(long lag) {
        GroupDescription.Partition partition = new GroupDescription.Partition(
                new TopicPartition("orders", 0),
                OptionalLong.of(77),
                OptionalLong.of(77 + lag),
                OptionalLong.of(lag),
                Optional.empty(),
                Optional.of("m"),
                Optional.empty(),
                OptionalLong.of(77 + lag));
        return new GroupDescription("g", "Stable", "consumer", "", 1, null, List.of(), List.of(partition), false);
    }
}
