package io.lograft.broker.monitoring;

import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.StreamsChangelogs;
import io.lograft.model.Problem;
import java.util.Optional;
import java.util.function.Supplier;

/** Reports what waits for an operator after a failover or a restore. All brokers report the same. */
public record OperatorWaitObserver(Supplier<ClusterImage> metadata) implements BrokerHealthObserver.Source {
    @Override
    public void observe(HealthObservations observations) {
        ClusterImage image = metadata.get();
        if (image.areSchemaIdsPaused()) {
            observations.addCondition(Problem.SCHEMA_IDS_PAUSED, Optional.empty(), "schema ids", "");
        }
        for (TopicImage topic : image.topics()) {
            if (StreamsChangelogs.isUnconfirmed(topic.configs()) && StreamsChangelogs.isChangelog(topic.name())) {
                observations.addCondition(Problem.STREAMS_WAITING, Optional.empty(), topic.name(), "");
            }
        }
    }
}
