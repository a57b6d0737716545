package io.lograft.broker.app.config;

import io.lograft.broker.controller.LeaderReturnSettings;
import io.lograft.metadata.ratis.QuorumTimings;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.metadata.setting.QuorumSettingTable;
import io.lograft.model.BrokerId;
import java.nio.file.Path;
import java.util.List;

/**
 * The metadata quorum.
 *
 * @param directory where a voter keeps the Raft log and the metadata store
 * @param voters Raft addresses of all voters, by broker id
 * @param bootstrap further places at which the cluster may be found, each with {@link #UNKNOWN_VOTER} as its id
 * @param foundsAlone whether a cluster may be founded while no broker answers at those places
 * @param timings its timeouts
 * @param leaderReturn when its controller returns leaderships to their preferred replicas
 */
public record MetadataConfig(
        Path directory,
        List<VoterAddress> voters,
        List<VoterAddress> bootstrap,
        boolean foundsAlone,
        QuorumTimings timings,
        LeaderReturnSettings leaderReturn) {
    /** The key of {@link #directory}, for messages about it. */
    public static final String DIRECTORY_KEY = QuorumSettingTable.METADATA_DIR.key();

    /**
     * Stands among the voters for a broker of which only the address is known: a joining broker learns the real voters
     * from it.
     */
    public static final BrokerId UNKNOWN_VOTER = new BrokerId(999_999_999);

    public MetadataConfig {
        voters = List.copyOf(voters);
        bootstrap = List.copyOf(bootstrap);
        if (voters.isEmpty()) {
            throw new IllegalArgumentException("a quorum needs a voter");
        }
    }
}
