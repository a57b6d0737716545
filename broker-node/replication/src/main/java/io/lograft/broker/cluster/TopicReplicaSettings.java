package io.lograft.broker.cluster;

import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.config.RestoreHoldConfig;
import io.lograft.broker.log.config.TopicTieredStorageConfig;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.broker.validation.TopicReadOnlyReason;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.control.SettingLayers;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.ProducedRecordSettingTable;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.DeletionHold;
import io.lograft.model.InternalTopic;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/** The parsed settings that all of one broker's replicas of a topic share. */
record TopicReplicaSettings(
        LogConfig log, ProduceRules produce, TopicTieredStorageConfig tier, RestoreHoldConfig restoreHold) {

    static TopicReplicaSettings of(ClusterImage image, TopicImage topic, BrokerId self, ReplicaDefaults defaults) {
        SettingLayers layers = new SettingLayers(image, self);
        SortedMap<String, String> settings = layers.overrides(topic);
        RestoreHoldConfig restoreHold =
                RestoreHoldConfig.of(settings, topic.growth().resumedMs());
        Optional<TopicLink> link = image.mirrors().readOnlyLink(topic.id());
        LogConfig ofBroker = layers.override(ProducedRecordSettingTable.PRODUCER_EXPIRY)
                .map(defaults.log()::withProducerExpiry)
                .orElse(defaults.log());
        LogConfig log = logConfig(ofBroker, settings, topic.internalTopic(), restoreHold);
        if (link.flatMap(found -> image.mirrors().named(found.mirror()))
                .filter(mirror -> !mirror.keepsRecords())
                .isPresent()) {
            // Retention begins when the topic becomes writable. Until then a mirror's start follows the source's.
            log = log.withCleanup(log.cleanup().withRetentionSuspended());
        }
        // Compaction of an internal topic removes only replaced state, and a failover has to read all that is left.
        if (!topic.internal()) {
            log = log.withCleanup(log.cleanup().heldBy(image.deletionGate()));
        }
        if (topic.isSealed()) {
            log = log.withCleanup(log.cleanup().heldBy(DeletionHold.Reason.DELETED_TOPIC));
        }
        ProduceRules rules = defaults.produce()
                .with(settings, log.timestamps() == LogConfig.Timestamps.LOG_APPEND_TIME)
                .withWriteBan(ban(topic, link));
        return new TopicReplicaSettings(
                log,
                log.cleanup().compacts() ? rules.requiringKeys() : rules,
                defaults.tier().with(settings),
                restoreHold);
    }

    /** Returns true if what {@link #of} takes from the settings of brokers is the same in both images. */
    static boolean inheritAlike(ClusterImage first, ClusterImage second, BrokerId self) {
        SettingLayers one = new SettingLayers(first, self);
        SettingLayers other = new SettingLayers(second, self);
        return one.inherited().equals(other.inherited())
                && one.override(ProducedRecordSettingTable.PRODUCER_EXPIRY)
                        .equals(other.override(ProducedRecordSettingTable.PRODUCER_EXPIRY))
                && first.deletionGate().equals(second.deletionGate());
    }

    private static Optional<TopicReadOnlyReason> ban(TopicImage topic, Optional<TopicLink> link) {
        if (link.isPresent()) {
            return Optional.of(new TopicReadOnlyReason(link.get().refusalToWrite(topic.name()), true));
        }
        return TopicSettingTable.READ_ONLY.ofTopic(topic.configs()).orElse(false)
                ? Optional.of(new TopicReadOnlyReason("topic " + topic.name() + " has read.only=true", false))
                : Optional.empty();
    }

    /** Applies a topic's overrides to the broker's log settings. The quorum has already validated the values. */
    static LogConfig logConfig(
            LogConfig broker,
            Map<String, String> topic,
            Optional<InternalTopic> internal,
            RestoreHoldConfig restoreHold) {
        // Schemas are rarely replaced, so their log is little more than their live state.
        boolean isOfCoordinator =
                internal.filter(kind -> kind != InternalTopic.SCHEMAS).isPresent();
        LogConfig log = broker.with(topic);
        CleanupConfig cleanup = log.cleanup();
        return log.withCleanup(CleanupConfig.withoutHolds(
                cleanup.deletes(),
                cleanup.compacts(),
                cleanup.retention(),
                cleanup.compaction().withRole(isOfCoordinator, restoreHold)));
    }
}
