package io.lograft.broker.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.api.ClusterFixture;
import io.lograft.broker.cluster.ReplicaDefaults;
import io.lograft.broker.cluster.TopicWriteRules;
import io.lograft.broker.cluster.TopicWriteRulesCache;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.config.TopicTieredStorageConfig;
import io.lograft.broker.validation.ProduceRules;
import org.junit.jupiter.api.Test;

final class TopicWriteRulesCacheTest {
    @Test
    void rulesAreDerivedOnceForEachVersionOfTheMetadata() {
        ClusterFixture cluster = new ClusterFixture();
        TopicWriteRulesCache cache = new TopicWriteRulesCache(
                cluster::image,
                new ReplicaDefaults(
                        -1, LogConfig.DEFAULTS, ProduceRules.of(1 << 20), TopicTieredStorageConfig.DEFAULTS));
        assertThat(cache.of("orders")).isEmpty();

        cluster.topic("orders", 2);
        TopicWriteRules first = cache.of("orders").orElseThrow();
        assertThat(first.partitionCount()).isEqualTo(2);
        assertThat(cache.of("orders")).containsSame(first);

        cluster.topic("other", 1);
        assertThat(cache.of("orders").orElseThrow()).isNotSameAs(first);
    }
}
