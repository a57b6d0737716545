package io.lograft.broker.service;

import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Refuses {@code remote.storage.enable=true} at a broker without a store. Such a topic would keep all its records on the
 * disks while it waits for uploads. Safe for use by several threads.
 */
public record RemoteStorageGuard(CommandSubmitter controller, BrokerId self, boolean hasStore)
        implements CommandSubmitter {
    @Override
    public CompletableFuture<CommandReply> submit(MetadataCommand command) {
        Map<String, String> settings = switch (command) {
            case MetadataCommand.CreateTopic create -> create.configs();
            case MetadataCommand.PlaceTopic place -> place.topic().configs();
            case MetadataCommand.AlterTopic alter -> alter.set();
            default -> Map.of();
        };
        String key = SettingTable.REMOTE_STORAGE.topicKey();
        return hasStore || !Boolean.parseBoolean(settings.get(key))
                ? controller.submit(command)
                : CompletableFuture.completedFuture(CommandReply.refused(
                        ErrorCode.INVALID_CONFIG,
                        "topic setting " + key + "=true needs tiered storage, but broker " + self + " has no "
                                + SettingTable.REMOTE_URL.key()));
    }

    @Override
    public CommandSubmitter redirectedTo(CommandSubmitter other) {
        return new RemoteStorageGuard(controller.redirectedTo(other), self, hasStore);
    }
}
