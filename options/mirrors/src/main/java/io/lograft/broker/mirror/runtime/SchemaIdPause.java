package io.lograft.broker.mirror.runtime;

import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.SourceClusterMetadata;
import io.lograft.broker.mirror.SourceSchemaIds;
import io.lograft.broker.mirror.check.CheckedTopics;
import io.lograft.broker.mirror.check.SchemaFindings;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.OperationsSettingTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Keeps the built-in registry from giving ids that a mirror's records may use, until an operator allows it. */
record SchemaIdPause(MirrorContext context) {
    /**
     * Pauses the ids if the source has schemas that a running mirror does not copy. It leaves a pause ended that an
     * operator has ended meanwhile, because the ids have jumped then.
     */
    CompletableFuture<Void> beginIfSchemasStayBehind(Mirror mirror, SourceClusterMetadata source) {
        ClusterImage image = context.image();
        CheckedTopics topics = CheckedTopics.of(image, mirror, List.of());
        Optional<Integer> due = image.dueSchemaIdJumps();
        if (!image.supports(Feature.PAUSED_SCHEMA_IDS)
                || !mirror.source().registryUrl().isEmpty()
                || due.equals(Optional.of(0))
                || new SchemaFindings(topics).withoutRegistry(source).findAny().isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        int jumpCount = SourceSchemaIds.jumpCount(
                image, topics.links().values().stream().map(TopicLink::topic).toList());
        return jumpCount > due.orElse(0) ? begin(jumpCount) : CompletableFuture.completedFuture(null);
    }

    /** Pauses the ids. They jump at least so many times when the pause ends. */
    CompletableFuture<Void> begin(int jumpCount) {
        int due = Math.max(jumpCount, context.image().dueSchemaIdJumps().orElse(0));
        return context.metadata()
                .submit(new MetadataCommand.AlterSettings(
                        SettingsOwner.ALL_BROKERS,
                        new TreeMap<>(Map.of(OperationsSettingTable.SCHEMA_IDS_PAUSED.key(), String.valueOf(due))),
                        new TreeSet<>(),
                        false))
                .thenAccept(MirrorFailures::check);
    }
}
