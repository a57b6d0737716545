package io.lograft.metadata.setting;

import static io.lograft.metadata.setting.AllowedSettingValues.list;
import static io.lograft.metadata.setting.AllowedSettingValues.matching;
import static io.lograft.metadata.setting.AllowedSettingValues.text;
import static io.lograft.metadata.setting.NumericSettingRange.ints;
import static io.lograft.metadata.setting.NumericSettingRange.intsFrom;
import static io.lograft.metadata.setting.NumericSettingRange.millis;
import static io.lograft.metadata.setting.Setting.Change.AT_RUN_TIME;
import static io.lograft.metadata.setting.Setting.Change.AT_START_AND_ANNOUNCED;

import java.time.Duration;

/** The settings of a broker's identity, listeners and connections. */
public final class NetworkSettingTable {
    /** The value of {@link #ROLES} for a node without replicas. */
    public static final String CONTROLLER_ONLY = "controller";

    static final SettingSectionBuilder ROWS = new SettingSectionBuilder(SettingSection.NETWORK);

    public static final Setting<Integer> BROKER_ID = ROWS.broker("broker.id", intsFrom(0))
            .kafkaKey("node.id")
            .byDefault(1)
            .described("The number of this broker. It must be unique in the cluster, and must never change.");

    public static final Setting<String> ROLES = ROWS.broker(
                    "process.roles",
                    matching(
                            "(?i)(broker|controller)( *, *(broker|controller))?",
                            "broker, controller, or both with a comma between"))
            .byDefault("broker,controller")
            .changes(AT_START_AND_ANNOUNCED)
            .described("If the value is controller, this node gets no replicas and only serves the metadata"
                    + " quorum. The other values make no difference, because metadata.voters decides which"
                    + " brokers vote.");

    public static final Setting<String> LISTENERS = ROWS.broker(
                    "listeners",
                    list(
                            "grpc://HOST:PORT,raft://HOST:PORT,http://HOST:PORT, each once, kafka://HOST:PORT as often as needed,"
                                    + " and registry://HOST:PORT and rest://HOST:PORT at most once; an empty HOST means all interfaces"))
            .byDefault("grpc://localhost:7400,raft://localhost:7401,http://localhost:7402,kafka://localhost:9092"
                    + ",registry://localhost:8081")
            .described("Where the broker listens. gRPC serves clients, other brokers and administration. Raft connects"
                    + " the voters of the metadata quorum. HTTP serves the console, /metrics, /healthz and /readyz."
                    + " Kafka clients connect to a kafka:// listener. The registry:// listener serves the REST API of"
                    + " the schema registry. A rest:// listener serves records and queues over plain HTTP."
                    + " A listener that other machines can reach needs"
                    + " security.dir, or security.mode=open.");

    public static final Setting<String> ADVERTISED_ADDRESS = ROWS.broker("advertised.address", text("HOST:PORT"))
            .described("The address at which others reach the gRPC listener. The default is the address of that"
                    + " listener, with the host name of this machine if it listens on all interfaces.");

    public static final Setting<String> EXTERNAL_ADDRESSES = ROWS.broker(
                    "advertised.external.addresses", list("ID@HOST:PORT for each broker, with commas between"))
            .described("The addresses at which clients outside the brokers' network reach the gRPC listeners, such as"
                    + " the ports that containers publish. Give each broker the same list. An SDK or command that"
                    + " bootstraps from one of them uses all of them.");

    public static final Setting<String> ADVERTISED_LISTENERS = ROWS.broker(
                    "advertised.listeners",
                    list(
                            "kafka://HOST:PORT for each kafka:// listener, in the same order; an empty HOST means this machine"))
            .described("The addresses at which Kafka clients reach this broker, one for each kafka:// listener. The"
                    + " default is the address of the listener, with the host name of this machine if it listens on all"
                    + " interfaces.");

    public static final Setting<String> LISTENER_NAMES = ROWS.broker(
                    "kafka.listener.names",
                    matching(
                            "[^,\\p{Cc}]{1,100}(,[^,\\p{Cc}]{1,100}){0,49}",
                            "a name for each kafka:// listener, in the same order, with commas between"))
            .changes(AT_START_AND_ANNOUNCED)
            .described("The names of the kafka:// listeners. A client that connects to a listener gets the"
                    + " addresses of the other brokers' listeners with the same name. Without names, listeners"
                    + " match by their order.");

    public static final Setting<Integer> THREADS_PER_POOL = ROWS.broker(
                    "num.threads.per.pool", intsFrom(1).adjustedTo(2, 256))
            .described("How many threads the broker has for groups, for queues and for compression, each. The network"
                    + " threads, which also run partitions and fetches, are one less. The default is one for"
                    + " each core, but at most one for each 64 MiB of heap.");

    public static final Setting<Integer> CONNECTIONS_MAX = ROWS.broker("max.connections", intsFrom(0))
            .changes(AT_RUN_TIME)
            .described("How many connections clients may have to the gRPC and Kafka listeners together. Connections of"
                    + " brokers and to the HTTP listener do not count. The default is one for each 64 KiB of heap. The"
                    + " broker lowers the value if it does not fit the limit on open files (ulimit -n).");

    public static final Setting<Integer> CONNECTIONS_PER_IP = ROWS.broker("max.connections.per.ip", intsFrom(0))
            .byDefault(Integer.MAX_VALUE)
            .changes(AT_RUN_TIME)
            .described("How many connections the clients at one IP address may have.");

    public static final Setting<String> CONNECTIONS_PER_IP_OVERRIDES = ROWS.broker(
                    "max.connections.per.ip.overrides", text("HOST:COUNT, with commas between them"))
            .changes(AT_RUN_TIME)
            .described("Overrides max.connections.per.ip for single hosts. Names are resolved when the broker"
                    + " starts. A change at run time takes only IP addresses.");

    public static final Setting<Integer> PUBLISH_STREAMS_MAX = ROWS.broker(
                    "max.publish.streams.per.user", ints(1, 10_000_000))
            .changes(AT_RUN_TIME)
            .described("How many Publish and PublishBatch streams one user may have open at a broker."
                    + " The default is 256, plus 8 for each MiB of heap beyond 256 MiB.");

    public static final Setting<Integer> SUBSCRIBE_STREAMS_MAX = ROWS.broker(
                    "max.subscribe.streams.per.user", ints(1, 10_000_000))
            .changes(AT_RUN_TIME)
            .described("How many Subscribe and Work streams one user may have open at a broker."
                    + " The default is 256, plus 3 for each MiB of heap beyond 256 MiB.");

    public static final Setting<Integer> PUBLISH_CALLS_MAX = ROWS.broker(
                    "max.publish.calls.per.user", ints(1, 10_000_000))
            .changes(AT_RUN_TIME)
            .described("How many PublishOne, Transact and SettleOne calls one user may have open at a broker."
                    + " The default is 1,000, plus 4 for each MiB of heap beyond 256 MiB.");

    public static final Setting<Integer> FETCH_CALLS_MAX = ROWS.broker("max.fetch.calls.per.user", ints(1, 10_000_000))
            .changes(AT_RUN_TIME)
            .described("How many FetchOne, LastSequences and ReceiveOne calls one user may have open at a broker."
                    + " The default is 64, plus 1 for each MiB of heap beyond 256 MiB.");

    public static final Setting<Integer> CONNECTION_RATE_MAX = ROWS.broker(
                    "max.connection.creation.rate", intsFrom(0).adjustedTo(1, Integer.MAX_VALUE))
            .byDefault(Integer.MAX_VALUE)
            .changes(AT_RUN_TIME)
            .described("How many connections the Kafka listeners accept in a second. Further connections wait.");

    public static final Setting<Duration> CONNECTION_IDLE_MAX = ROWS.broker(
                    "connections.max.idle.ms", millis(-1, Long.MAX_VALUE))
            .byDefault(600_000)
            .described(
                    "The broker closes a Kafka connection without traffic, and a gRPC connection without calls, after"
                            + " this time. -1 keeps them open.");

    public static final Setting<Duration> FAILED_AUTHENTICATION_DELAY = ROWS.broker(
                    "connection.failed.authentication.delay.ms", millis(0, Integer.MAX_VALUE))
            .byDefault(100)
            .described("How long the broker waits before it refuses a wrong password or token, at every listener.");

    private NetworkSettingTable() {}
}
