package io.lograft.broker.app;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.model.BrokerId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the rack in the metadata as this broker's configuration has it. Owned by: metadata loop. */
final class RackAnnouncer {
    private static final Logger LOG = LoggerFactory.getLogger(RackAnnouncer.class);

    private final BrokerId self;
    private final String rack;
    private final BrokerSession session;
    private CompletableFuture<CommandReply> asked = CompletableFuture.completedFuture(CommandReply.OK);

    private boolean hasWarned;

    RackAnnouncer(BrokerConfig config, BrokerSession session) {
        this.self = config.brokerId();
        this.rack = config.operations().rack();
        this.session = session;
    }

    /** Asks for the change where one is needed; a request that failed is repeated by the next call. */
    void announce() {
        ClusterImage image = session.image();
        boolean isRegistered = image.broker(self)
                .filter(own -> own.epoch() == session.brokerEpoch())
                .isPresent();
        if (!isRegistered || !asked.isDone() || image.rack(self).equals(rack)) {
            return;
        }
        if (image.metadataVersion() >= MetadataVersion.OPERATIONS) {
            asked = session.submit(new MetadataCommand.AlterSettings(
                    SettingsOwner.broker(self),
                    new TreeMap<>(rack.isEmpty() ? Map.of() : Map.of(SettingTable.RACK.key(), rack)),
                    new TreeSet<>(rack.isEmpty() ? Set.of(SettingTable.RACK.key()) : Set.of()),
                    false));
        } else if (!hasWarned && image.topicCount() > 0) {
            hasWarned = true;
            LOG.warn("broker.rack has no effect until you run: lograft metadata upgrade");
        }
    }
}
