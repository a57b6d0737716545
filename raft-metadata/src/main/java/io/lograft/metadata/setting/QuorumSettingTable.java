package io.lograft.metadata.setting;

import static io.lograft.metadata.setting.AllowedSettingValues.flag;
import static io.lograft.metadata.setting.AllowedSettingValues.list;
import static io.lograft.metadata.setting.AllowedSettingValues.text;
import static io.lograft.metadata.setting.NumericSettingRange.ints;

/** The settings of the metadata quorum. */
public final class QuorumSettingTable {
    static final SettingSectionBuilder ROWS = new SettingSectionBuilder(SettingSection.QUORUM);

    public static final Setting<String> METADATA_VOTERS = ROWS.broker(
                    "metadata.voters", list("ID@HOST:PORT[/GRPC_PORT],… for up to 7 brokers, best an odd number"))
            .described("The brokers that store the metadata, with their Raft addresses, such as"
                    + " 1@host1:7401,2@host2:7401,3@host3:7401. Give every broker the same list. If a gRPC port"
                    + " is not the one before the Raft port, add it after a slash: 1@host1:9001/9500. The"
                    + " default is this broker alone. A new quorum forms when all these voters are up. To change"
                    + " the voters later, run \"lograft metadata add-voter\" or \"remove-voter\", and set this"
                    + " key to the list that the command prints.");

    public static final Setting<String> BOOTSTRAP_SERVERS = ROWS.broker(
                    "metadata.bootstrap.servers", list("HOST:RAFT_PORT[/GRPC_PORT], several with commas between"))
            .described("Further addresses at which a broker without metadata looks for its cluster. A broker"
                    + " that finds a cluster there joins it, and does not create a new one. If the gRPC port is"
                    + " left out, 7400, 7410 and so on are tried. In a Kafka file,"
                    + " controller.quorum.bootstrap.servers sets this key.");

    public static final Setting<Boolean> BOOTSTRAP_ALONE = ROWS.broker("metadata.bootstrap.alone", flag())
            .byDefault(false)
            .described(
                    "Whether a broker without metadata may create a cluster while no other broker of"
                            + " metadata.bootstrap.servers is up. Set it only for the first start, because a broker that has"
                            + " lost its disk would create a second cluster. In a Kafka file, zookeeper.connect sets this key.");

    public static final Setting<String> METADATA_DIR = ROWS.broker("metadata.dir", text("a directory"))
            .kafkaKey("metadata.log.dir")
            .byDefault("./data/metadata")
            .described("Where a voter keeps the Raft log and the metadata store. Do not use a temporary directory.");

    public static final Setting<Integer> ELECTION_TIMEOUT_MIN = ROWS.broker(
                    "metadata.election.timeout.min.ms", ints(50, 60_000))
            .described("The shortest time that a voter waits for the Raft leader before it starts an election. A short"
                    + " time speeds up failover, but causes needless elections on a busy machine. Give all voters the"
                    + " same value. The default is 400.");

    public static final Setting<Integer> ELECTION_TIMEOUT_MAX = ROWS.broker(
                    "metadata.election.timeout.max.ms", ints(100, 120_000))
            .described("The longest time that a voter waits for the Raft leader before it starts an election. The"
                    + " default is 800, or twice the shortest time if that is more.");

    public static final Setting<Integer> RESTART_WAIT = ROWS.broker(
                    "metadata.election.wait.ms", ints(0, Integer.MAX_VALUE))
            .byDefault(10_000)
            .described(
                    "A restarted voter compares its log with those of the other voters before it votes, in case its"
                            + " disk has lost entries unnoticed. It waits this long for a voter that does not answer. A longer"
                            + " wait is safer, and leaves the cluster without a controller for longer if a voter does not return.");

    public static final Setting<Integer> SNAPSHOT_ENTRIES = ROWS.broker(
                    "metadata.log.max.entries.between.snapshots", ints(100, 1_000_000))
            .byDefault(20_000)
            .described("After how many entries of the Raft log a voter takes a snapshot of the metadata.");

    public static final Setting<Boolean> UPGRADE_AUTO = ROWS.broker("metadata.upgrade.auto", flag())
            .byDefault(true)
            .described("Whether the metadata version rises by itself once all brokers support a new one. After that,"
                    + " you cannot roll back. If any running broker has false, the version stays until you run"
                    + " \"lograft metadata upgrade\". A cluster below version 10 is raised to 10 in any case.");

    private QuorumSettingTable() {}
}
