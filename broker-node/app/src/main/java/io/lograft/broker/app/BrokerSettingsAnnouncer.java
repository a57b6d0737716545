package io.lograft.broker.app;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.metadata.control.DurabilityDefaults;
import io.lograft.metadata.control.DynamicSettings;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.NetworkSettingTable;
import io.lograft.metadata.setting.OperationsSettingTable;
import io.lograft.metadata.setting.ReplicationSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.BrokerId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the settings that other brokers must know, such as the rack and the {@link DurabilityDefaults}, from this broker's configuration into the
 * metadata. Owned by: metadata loop.
 */
final class BrokerSettingsAnnouncer {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerSettingsAnnouncer.class);
    private static final List<Setting<?>> ANNOUNCED =
            SettingTable.all().stream().filter(Setting::isAnnounced).toList();

    private final BrokerId self;
    private final boolean isControllerOnly;
    private final Map<String, String> wanted = new TreeMap<>();
    private final ConfiguredTopicDefaults topics;
    private final BrokerSession session;
    private final Set<String> warned = new HashSet<>();
    private final CompletableFuture<Void> roleKnown = new CompletableFuture<>();
    private CompletableFuture<MetadataCommandReply> lastRequest =
            CompletableFuture.completedFuture(MetadataCommandReply.OK);

    BrokerSettingsAnnouncer(BrokerConfig config, BrokerSession session) {
        this.self = config.brokerId();
        this.isControllerOnly = config.operations().isControllerOnly();
        this.session = session;
        wanted.put(OperationsSettingTable.RACK.key(), config.operations().rack());
        wanted.put(NetworkSettingTable.ROLES.key(), isControllerOnly ? NetworkSettingTable.CONTROLLER_ONLY : "");
        wanted.put(TopicSettingTable.DELETES_TOPICS.key(), config.operations().deletesTopics() ? "" : "false");
        wanted.put(
                NetworkSettingTable.LISTENER_NAMES.key(),
                String.join(",", config.network().kafka().names()));
        wanted.put(
                ReplicationSettingTable.BROKER_PARTITIONS_MAX.key(),
                Integer.toString(config.operations().replicasMax()));
        topics = config.topics();
        if (!isControllerOnly) {
            roleKnown.complete(null);
        }
    }

    /**
     * Completes when this node may be unfenced. A new controller-only node waits until its role is in the metadata, or
     * it could be given replicas. An existing member does not wait.
     */
    CompletableFuture<Void> roleKnown() {
        return roleKnown;
    }

    /** Submits the settings that differ from the metadata. The next call retries a failed request. */
    void announce() {
        ClusterImage image = session.image();
        Optional<BrokerImage> registered = image.broker(self).filter(own -> own.epoch() == session.brokerEpoch());
        if (registered.isEmpty()) {
            return;
        }
        if (image.isControllerOnly(self) || registered.get().lastUnfencedEpoch() >= 0) {
            roleKnown.complete(null);
        }
        if (lastRequest.isDone()) {
            submitDifferences(image);
        }
    }

    private void submitDifferences(ClusterImage image) {
        Map<String, String> stored = image.settings(SettingsOwner.broker(self));
        SortedMap<String, String> set = new TreeMap<>();
        SortedSet<String> removed = new TreeSet<>();
        for (Setting<?> setting : ANNOUNCED) {
            String value = wanted.get(setting.key());
            if (value.equals(stored.getOrDefault(setting.key(), ""))
                    || DynamicSettings.missingFeature(setting, image.metadataVersion())
                            .isPresent()) {
                continue;
            }
            if (value.isEmpty()) {
                removed.add(setting.key());
            } else {
                set.put(setting.key(), value);
            }
        }
        Map<String, String> topicDefaults = Map.of(
                DurabilityDefaults.fileKey(TopicSettingTable.MIN_INSYNC_REPLICAS),
                Integer.toString(topics.inFile().minInsyncReplicas()),
                DurabilityDefaults.fileKey(TopicSettingTable.FLUSH_MODE),
                DurabilityDefaults.text(topics.fileFlushMode(image)));
        if (!stored.entrySet().containsAll(topicDefaults.entrySet())) {
            set.putAll(topicDefaults);
        } else {
            for (String sentence : DurabilityDefaults.ignoredFileValues(image, self)) {
                if (warned.add(sentence)) {
                    LOG.warn("broker {}: {}", self, sentence);
                }
            }
        }
        if (!set.isEmpty() || !removed.isEmpty()) {
            lastRequest =
                    session.submit(new MetadataCommand.AlterSettings(SettingsOwner.broker(self), set, removed, false));
        }
    }
}
