package io.lograft.broker.cluster;

import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.UncleanElection;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a warning for each unclean leader election of a partition with a replica on this broker. The elected broker also
 * increments a metric. Owned by: metadata loop.
 */
public final class UncleanElectionAlarm implements MetadataImageListener {
    private static final Logger LOG = LoggerFactory.getLogger(UncleanElectionAlarm.class);

    private final BrokerId self;
    private final BrokerMetrics metrics;

    /** Creates the alarm for the given broker. */
    public UncleanElectionAlarm(BrokerId self, BrokerMetrics metrics) {
        this.self = self;
        this.metrics = metrics;
    }

    @Override
    public void imageChanged(ClusterImage before, ClusterImage now, Optional<List<MetadataRecord>> records) {
        for (UncleanElection election : UncleanElection.between(before, now, records)) {
            if (election.concerns(self)) {
                LOG.warn("{}", election.describe());
            }
            if (election.state().isLedBy(self)) {
                metrics.uncleanElection();
            }
        }
    }
}
