package io.lograft.broker.app.config;

import io.lograft.broker.controller.PreferredLeaderSettings;
import io.lograft.metadata.ratis.QuorumTimings;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.metadata.setting.QuorumSettingTable;
import io.lograft.model.BrokerId;
import java.nio.file.Path;
import java.util.List;

/**
 * The broker's configuration of the metadata quorum and the controller.
 *
 * @param directory where a voter keeps the Raft log and the metadata store
 * @param voters the Raft addresses of all voters, ordered by broker id
 * @param bootstrap further addresses at which to look for the cluster, each with {@link #UNKNOWN_VOTER} as its id
 * @param foundsAlone whether a cluster may be created while no broker responds at those addresses
 * @param timings the quorum's timeouts
 * @param snapshotEntries after how many entries of the Raft log a voter takes a snapshot
 * @param leaderReturn when the controller returns leaderships to their preferred replicas
 * @param electionWaitMs how long an election among restarted replicas waits for a spare report
 */
public record MetadataQuorumConfig(
        Path directory,
        List<VoterAddress> voters,
        List<VoterAddress> bootstrap,
        boolean foundsAlone,
        QuorumTimings timings,
        int snapshotEntries,
        PreferredLeaderSettings leaderReturn,
        long electionWaitMs) {
    /** The key of {@link #directory}, for messages about it. */
    public static final String DIRECTORY_KEY = QuorumSettingTable.METADATA_DIR.key();

    /**
     * The placeholder id of a voter of which only the address is known. A joining broker learns the real voters from
     * it.
     */
    public static final BrokerId UNKNOWN_VOTER = new BrokerId(999_999_999);

    public MetadataQuorumConfig {
        voters = List.copyOf(voters);
        bootstrap = List.copyOf(bootstrap);
        if (voters.isEmpty()) {
            throw new IllegalArgumentException("a quorum needs a voter");
        }
    }
}
