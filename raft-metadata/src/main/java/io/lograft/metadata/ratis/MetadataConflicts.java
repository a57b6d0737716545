package io.lograft.metadata.ratis;

import io.lograft.model.BrokerId;
import java.util.List;

/**
 * The brokers that contradict the controller's metadata, each list sorted by id.
 *
 * @param differingVoters their metadata differs from the controller's
 * @param withNewerMetadata their log directories have a newer copy of the metadata than the quorum
 * @param withUnknownLogs they have logs that neither the restored metadata nor their copy of it lists
 */
public record MetadataConflicts(
        List<BrokerId> differingVoters, List<BrokerId> withNewerMetadata, List<BrokerId> withUnknownLogs) {
    public static final MetadataConflicts NONE = new MetadataConflicts(List.of(), List.of(), List.of());
}
