package io.lograft.broker.service;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Refuses to set {@code remote.storage.enable=true} on a topic while any broker has no remote storage configured. A
 * partition led by such a broker would keep all its records on disk, and could not read uploaded records. Thread-safe.
 *
 * <p>This class intercepts topic changes on their way to the controller. The check cannot run earlier, while
 * {@link TopicCommandBatch} collects a request's changes, because it must wait for other brokers' responses.
 *
 * @param brokersWithoutStore finds the brokers without remote storage; its future never fails
 */
public record RemoteStorageEnableGuard(
        MetadataCommandSubmitter controller, Supplier<CompletableFuture<List<BrokerId>>> brokersWithoutStore)
        implements MetadataCommandSubmitter {
    private static final String KEY = RemoteStorageSettingTable.REMOTE_STORAGE.topicKey();

    @Override
    public CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
        if (!asksForUploads(command)) {
            return controller.submit(command);
        }
        return brokersWithoutStore
                .get()
                .thenCompose(lacking -> lacking.isEmpty() ? controller.submit(command) : refuse(command, lacking));
    }

    private static boolean asksForUploads(MetadataCommand command) {
        return switch (command) {
            case MetadataCommand.CreateTopic create -> asksForUploads(create.configs());
            case MetadataCommand.PlaceTopic place -> asksForUploads(place.topic());
            case MetadataCommand.AlterMirror(MirrorChange.LinkNew mirrored) -> asksForUploads(mirrored.topic());
            case MetadataCommand.AlterTopic alter -> asksForUploads(alter.set());
            case MetadataCommand.ChangeTopics all ->
                all.changes().stream().anyMatch(RemoteStorageEnableGuard::asksForUploads);
            default -> false;
        };
    }

    private static boolean asksForUploads(Map<String, String> settings) {
        return Boolean.parseBoolean(settings.get(KEY));
    }

    /** Refuses the changes that enable remote storage. The request's other topics are still changed. */
    private CompletableFuture<MetadataCommandReply> refuse(MetadataCommand command, List<BrokerId> lacking) {
        if (!(command instanceof MetadataCommand.ChangeTopics all)) {
            return CompletableFuture.completedFuture(MetadataCommandReply.refused(
                    ErrorCode.INVALID_CONFIG,
                    "topic setting " + KEY + "=true needs tiered storage, but broker " + Amount.some(lacking)
                            + (lacking.size() == 1 ? " has no " : " have no ")
                            + RemoteStorageSettingTable.REMOTE_URL.key()));
        }
        List<CompletableFuture<MetadataCommandReply>> replies = all.changes().stream()
                .map(change -> asksForUploads(change) ? refuse(change, lacking) : controller.submit(change))
                .toList();
        return CompletableFuture.allOf(replies.toArray(CompletableFuture[]::new))
                .thenApply(done -> MetadataCommandReply.ok(new MetadataCommandReply.Parts(
                        replies.stream().map(CompletableFuture::join).toList())));
    }

    @Override
    public MetadataCommandSubmitter redirectedTo(MetadataCommandSubmitter other) {
        return controller.redirectedTo(other);
    }
}
