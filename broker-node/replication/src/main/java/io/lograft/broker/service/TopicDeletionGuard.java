package io.lograft.broker.service;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Refuses to delete or purge a topic if any broker has {@code delete.topic.enable=false}. In Kafka only the
 * controller's value counts. In Lograft the controller role moves between brokers, so every broker's value counts. Safe
 * for use by several threads.
 *
 * @param isEnabledHere this broker's own value, which counts before the metadata has it
 */
public record TopicDeletionGuard(
        MetadataCommandSubmitter controller, Supplier<ClusterImage> image, BrokerId self, boolean isEnabledHere)
        implements MetadataCommandSubmitter {

    @Override
    public CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
        Optional<BrokerId> forbidding =
                command instanceof MetadataCommand.DeleteTopic || command instanceof MetadataCommand.AdvanceDeletedTopic
                        ? forbidding()
                        : Optional.empty();
        return forbidding
                .map(broker -> CompletableFuture.completedFuture(MetadataCommandReply.refused(
                        ErrorCode.TOPIC_DELETION_DISABLED,
                        "topics cannot be deleted, because broker " + broker + " has delete.topic.enable=false")))
                .orElseGet(() -> controller.submit(command));
    }

    @Override
    public MetadataCommandSubmitter redirectedTo(MetadataCommandSubmitter other) {
        return new TopicDeletionGuard(other, image, self, isEnabledHere);
    }

    private Optional<BrokerId> forbidding() {
        ClusterImage now = image.get();
        return !isEnabledHere
                ? Optional.of(self)
                : now.brokers().keySet().stream()
                        .filter(broker -> "false"
                                .equals(now.settings(SettingsOwner.broker(broker))
                                        .get(TopicSettingTable.DELETES_TOPICS.key())))
                        .findFirst();
    }
}
