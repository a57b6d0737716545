package io.lograft.broker.monitoring;

import io.lograft.access.AccessEntry;
import io.lograft.access.Quota;
import io.lograft.access.Resource;
import io.lograft.metadata.command.HealingState;
import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.DurabilityDefaults;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.Setting;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes the differences between two metadata images as text for the cluster's event log. Partitions with the same
 * change share one event. Pure.
 */
final class MetadataChangeDescriber {
    /** The text of an event, its kind, and the resource whose settings or quotas the text shows. */
    record EventText(String kind, String text, Optional<Resource> settingsOf) {}

    private final ClusterImage before;
    private final ClusterImage now;
    private final List<EventText> sentences = new ArrayList<>();
    private final Map<String, List<String>> partitionsByChange = new LinkedHashMap<>();

    private MetadataChangeDescriber(ClusterImage before, ClusterImage now) {
        this.before = before;
        this.now = now;
    }

    /** Describes the changes that {@code records} made. Without them, compares the two images completely. */
    static List<EventText> between(ClusterImage before, ClusterImage now, Optional<List<MetadataRecord>> records) {
        MetadataChangeDescriber events = new MetadataChangeDescriber(before, now);
        records.orElseGet(events::allEntities).forEach(events::compare);
        events.partitionsByChange.forEach(
                (change, names) -> events.add("partition", Amount.some(names) + ": " + change));
        return events.sentences;
    }

    private List<MetadataRecord> allEntities() {
        Map<String, MetadataRecord> byKey = new TreeMap<>();
        Stream.of(before, now)
                .flatMap(image -> image.toRecords().stream())
                .forEach(record -> byKey.put(record.key(), record));
        return List.copyOf(byKey.values());
    }

    private void compare(MetadataRecord record) {
        switch (record) {
            case MetadataRecord.ClusterRecord cluster -> {
                if (before.metadataVersion() != now.metadataVersion()) {
                    add("cluster", "the metadata version is " + now.metadataVersion());
                }
            }
            case MetadataRecord.MirroringRecord mirroring ->
                new MirrorChangeDescriber(before, now).of(mirroring).forEach(text -> add("mirror", text));
            case MetadataRecord.ProducerIdsRecord ids -> {}
            case MetadataRecord.RemoteLogRecord log -> {}
            case MetadataRecord.DeletedTopicRecord deleted -> {}
            case MetadataRecord.CopyRestoreRecord restore -> {
                if (restore.number() != before.remote().copyRestore().number()) {
                    add("cluster", "the cluster has gone back to a copy of its files");
                }
            }
            case MetadataRecord.StoreMarkerRecord marker -> {}
            case MetadataRecord.OriginRecord origin -> {
                if (!before.remote().origin().equals(now.remote().origin())) {
                    String state = origin.isComplete() ? " is complete" : " has begun";
                    add(
                            "cluster",
                            "the restore from cluster " + origin.source() + state
                                    + (origin.takenOver().isEmpty() ? "" : ", and its objects are taken over"));
                }
            }
            case MetadataRecord.RemoveDeletedTopicRecord removed -> {}
            case MetadataRecord.AccessRecord access -> addAccess("added: ", access.entry());
            case MetadataRecord.RemoveAccessRecord access -> addAccess("removed: ", access.entry());
            case MetadataRecord.BrokerRecord broker -> compareBroker(broker.id());
            case MetadataRecord.RemoveBrokerRecord broker -> compareBroker(broker.id());
            case MetadataRecord.TopicRecord topic -> compareTopic(topic.id());
            case MetadataRecord.RemoveTopicRecord topic -> compareTopic(topic.id());
            case MetadataRecord.PartitionRecord partition -> comparePartition(partition.id());
            case MetadataRecord.SettingsRecord settings -> compareSettings(settings.owner());
            case MetadataRecord.RemoveSettingsRecord settings -> compareSettings(settings.owner());
        }
    }

    private void compareBroker(BrokerId id) {
        String state = now.broker(id).map(MetadataChangeDescriber::state).orElse("was forgotten");
        if (!state.equals(before.broker(id).map(MetadataChangeDescriber::state).orElse(""))) {
            add("broker", "broker " + id + " " + state);
        }
        now.broker(id).filter(BrokerImage::isLive).ifPresent(this::compareHealth);
        now.broker(id)
                .ifPresent(broker -> HealingChangeDescriber.between(
                                id,
                                before.broker(id).map(BrokerImage::healing).orElse(HealingState.NONE),
                                broker.healing())
                        .forEach(text -> add("healing", text)));
    }

    private void compareHealth(BrokerImage broker) {
        List<HealthVerdict> former =
                before.broker(broker.id()).map(BrokerImage::verdicts).orElse(List.of());
        broker.verdicts().stream()
                .filter(verdict -> !former.contains(verdict))
                .forEach(verdict -> add("broker", verdict.describe(broker.id())));
        if (!former.isEmpty() && broker.verdicts().isEmpty()) {
            add("broker", "broker " + broker.id() + " is healthy again");
        }
    }

    private static String state(BrokerImage broker) {
        if (broker.lastUnfencedEpoch() != broker.epoch()) {
            return "has started at " + broker.address();
        }
        if (broker.fenced()) {
            return broker.draining() ? "has stopped" : "is fenced, because its heartbeats stopped";
        }
        int full = broker.directories().full().size();
        int offline = broker.directories().offlineIds().size();
        return (broker.draining() ? "is draining" : "is live")
                + (full > 0 ? "; log directories full: " + full : "")
                + (offline > 0 ? "; log directories offline: " + offline : "");
    }

    private void compareTopic(TopicId id) {
        // Regular probes would push all other events out of the log.
        TopicImage former = before.topic(id).filter(found -> !found.isProbe()).orElse(null);
        TopicImage topic = now.topic(id).filter(found -> !found.isProbe()).orElse(null);
        if (former != null && topic != null) {
            if (!former.name().equals(topic.name())) {
                add("topic", "topic " + former.name() + " was renamed to " + topic.name());
            }
            addChanges(
                    "topic " + topic.name(), Resource.topic(topic.name()), former.ownSettings(), topic.ownSettings());
        } else if (topic != null) {
            add(
                    "topic",
                    "topic " + topic.name() + (topic.incarnation() > 0 ? " was restored with " : " was created with ")
                            + Amount.of(topic.partitions().size(), "partition") + " of "
                            + Amount.of(topic.replicationFactor(), "replica"));
        } else if (former != null) {
            add("topic", "topic " + former.name() + " was deleted");
        }
    }

    private void compareSettings(SettingsOwner owner) {
        String name = switch (owner.kind()) {
            case ALL_BROKERS -> "all brokers";
            case BROKER -> "broker " + owner.name();
            case GROUP -> "group " + owner.name();
        };
        Resource resource = owner.kind() == SettingsOwner.Kind.GROUP ? Resource.group(owner.name()) : Resource.CLUSTER;
        addChanges(name, resource, before.settings(owner), now.settings(owner));
        if (owner.equals(SettingsOwner.ALL_BROKERS)) {
            for (Setting<?> setting : DurabilityDefaults.SETTINGS) {
                String former = before.settings(owner).get(DurabilityDefaults.fileKey(setting));
                String present = now.settings(owner).get(DurabilityDefaults.fileKey(setting));
                if (former != null && !former.equals(present)) {
                    String text = name + ": their files now have " + setting.key() + "=" + present;
                    sentences.add(new EventText("settings", text, Optional.of(resource)));
                }
            }
        }
    }

    private void addChanges(String owner, Resource resource, Map<String, String> former, Map<String, String> settings) {
        String changes = Stream.concat(former.keySet().stream(), settings.keySet().stream())
                .distinct()
                .filter(key -> DurabilityDefaults.ofFileKey(key).isEmpty())
                .filter(key -> !Objects.equals(former.get(key), settings.get(key)))
                .map(key -> settings.containsKey(key) ? key + "=" + settings.get(key) : key + " was removed")
                .collect(Collectors.joining(", "));
        if (!changes.isEmpty()) {
            sentences.add(new EventText("settings", owner + ": " + changes, Optional.of(resource)));
        }
    }

    private void comparePartition(PartitionId id) {
        if (before.topic(id.topic()).isEmpty() || now.partition(id).isEmpty()) {
            return;
        }
        List<String> changes = before.partition(id).isEmpty() ? List.of("added") : changes(id);
        changes.forEach(change -> partitionsByChange
                .computeIfAbsent(change, first -> new ArrayList<>())
                .add(now.nameOf(id)));
    }

    private List<String> changes(PartitionId id) {
        PartitionImage former = before.partition(id).orElseThrow();
        PartitionImage partition = now.partition(id).orElseThrow();
        List<String> changes = new ArrayList<>();
        if (partition.leader() != former.leader()) {
            changes.add(
                    partition.hasLeader()
                            ? "led by broker " + partition.leader()
                                    + (partition.isUnclean() ? ", elected uncleanly" : "")
                            : "no leader");
        } else if (partition.lastUncleanEpoch() != former.lastUncleanEpoch()) {
            changes.add("an unclean epoch has begun, and committed records may be lost");
        }
        former.isr().stream()
                .filter(broker -> !partition.isr().contains(broker) && partition.isReplica(broker))
                .forEach(broker -> changes.add("broker " + broker + " is out of sync"));
        partition.isr().stream()
                .filter(broker -> !former.isr().contains(broker))
                .forEach(broker -> changes.add("broker " + broker + " is in sync"));
        partition.doubtful().stream()
                .filter(broker -> !former.isDoubtful(broker))
                .forEach(broker -> changes.add("broker " + broker + " is doubtful, because it has restarted"));
        boolean isRefusing = now.topic(id.topic()).orElseThrow().isBelowMinimum(partition);
        if (partition.hasLeader()
                && isRefusing != before.topic(id.topic()).orElseThrow().isBelowMinimum(former)) {
            changes.add(
                    isRefusing
                            ? "below min.insync.replicas, records with acks=all are refused"
                            : "records are accepted again");
        }
        if (!partition.reassignment().equals(former.reassignment())
                || !partition.replicaIds().equals(former.replicaIds())) {
            changes.add(partition
                    .reassignment()
                    .map(move -> "moving to brokers " + move.target()
                            + (move.reason() == MoveReason.OPERATOR
                                    ? ""
                                    : ", because " + move.reason().clause()))
                    .orElse("on brokers " + partition.replicaIds()));
        }
        return changes;
    }

    private void add(String kind, String text) {
        sentences.add(new EventText(kind, text, Optional.empty()));
    }

    private void addAccess(String change, AccessEntry entry) {
        sentences.add(new EventText(
                "access", change + entry, entry instanceof Quota ? Optional.of(Resource.CLUSTER) : Optional.empty()));
    }
}
