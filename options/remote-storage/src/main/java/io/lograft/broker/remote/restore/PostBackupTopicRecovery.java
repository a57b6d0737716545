package io.lograft.broker.remote.restore;

import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.control.MetadataCommandResult;
import io.lograft.metadata.control.RestoreMetadataCommandHandler;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.TopicId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Adds to a metadata backup the topics and partitions that were created after it, using their manifests (lists of
 * uploaded objects) in remote storage. Pure.
 */
final class PostBackupTopicRecovery {
    private static final int NAME_CHARS_KEPT = 200;

    private PostBackupTopicRecovery() {}

    /** {@code notes} takes sentences for the operator. */
    static ClusterImage addTo(ClusterImage old, List<RestorableRemoteLog> logs, Consumer<String> notes) {
        ClusterImage image = old;
        // Of two topics with one name, the one that has uploaded last gets it.
        Comparator<RestorableRemoteLog> byUpload =
                Comparator.comparingLong(log -> log.pointer().extent().uploadedMs());
        for (RestorableRemoteLog log : logs.stream().sorted(byUpload.reversed()).toList()) {
            RemoteManifest.Topic saved = log.topic();
            Optional<TopicImage> known = image.topic(log.id().topic());
            if (RestoreMetadataCommandHandler.isNew(image, log.id().topic())) {
                MetadataCommand.CreateTopic create = creation(image, log.id().topic(), saved, notes);
                image = decided(
                        image, RestoreMetadataCommandHandler.recover(image, create), "topic " + create.name(), notes);
            } else if (known.isPresent() && known.get().partitions().size() < saved.partitionCount()) {
                String name = known.get().name();
                image = decided(
                        image,
                        MetadataCommandDispatcher.decide(
                                image,
                                image.index() + 1,
                                new MetadataCommand.AddPartitions(name, saved.partitionCount(), 0, 0)),
                        "the growth of topic " + name,
                        notes);
            }
        }
        return image;
    }

    private static MetadataCommand.CreateTopic creation(
            ClusterImage image, TopicId id, RemoteManifest.Topic saved, Consumer<String> notes) {
        String name = image.topic(saved.name()).isEmpty() ? saved.name() : nameWithId(saved.name(), id);
        TopicDefaults shape = new TopicDefaults(
                saved.partitionCount(),
                saved.replicationFactor(),
                TopicDefaults.STANDARD.minInsyncReplicas(),
                TopicDefaults.STANDARD.flushMode());
        // The cluster may have been upgraded after the backup. The topic's records must come back all the same.
        SortedMap<String, String> tooNew = new TreeMap<>(saved.settings());
        tooNew.entrySet()
                .removeIf(setting ->
                        isAllowed(setting, image.metadataVersion()) || !isAllowed(setting, MetadataVersion.LATEST));
        if (!tooNew.isEmpty()) {
            notes.accept("topic " + name + " has settings that need a later metadata version; run \"lograft metadata"
                    + " upgrade\", and set them again: " + tooNew);
        }
        SortedMap<String, String> settings = new TreeMap<>(saved.settings());
        settings.keySet().removeAll(tooNew.keySet());
        return MetadataCommand.CreateTopic.ofUserTopic(id, name, 0, 0, settings, shape, id.low());
    }

    private static boolean isAllowed(Map.Entry<String, String> setting, int metadataVersion) {
        return TopicNameAndConfigValidator.checkConfigs(
                        new TreeMap<>(Map.of(setting.getKey(), setting.getValue())), metadataVersion)
                .isEmpty();
    }

    /** Returns the name for a recovered topic whose own name belongs to another topic. */
    static String nameWithId(String name, TopicId id) {
        return name.substring(0, Math.min(name.length(), NAME_CHARS_KEPT)) + "-" + id;
    }

    private static ClusterImage decided(
            ClusterImage image, MetadataCommandResult decision, String what, Consumer<String> notes) {
        notes.accept(what + " is newer than these metadata, and "
                + (decision.reply().isOk()
                        ? "comes back from remote storage"
                        : "its objects stay unused: " + decision.reply().message()));
        return image.apply(image.index() + 1, decision.records());
    }
}
