package io.lograft.broker;

import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerDirectories;
import io.lograft.metadata.command.HealingState;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.UUID;

/** Creates values of {@code MetadataRecord} for tests, with defaults for the parts that a test does not care about. */
public final class MetadataRecordFixture {
    private MetadataRecordFixture() {}

    /** Creates a registration without Kafka listeners or healing state. */
    public static MetadataRecord.BrokerRecord broker(
            BrokerId id,
            long epoch,
            UUID incarnation,
            BrokerAddress address,
            BrokerDirectories directories,
            boolean fenced,
            boolean draining,
            long lastUnfencedEpoch) {
        return new MetadataRecord.BrokerRecord(
                id,
                epoch,
                incarnation,
                address,
                directories,
                fenced,
                draining,
                lastUnfencedEpoch,
                List.of(),
                HealingState.NONE);
    }
}
