package io.lograft.metadata.setting;

import static io.lograft.metadata.setting.AllowedSettingValues.flag;
import static io.lograft.metadata.setting.AllowedSettingValues.list;
import static io.lograft.metadata.setting.AllowedSettingValues.matching;
import static io.lograft.metadata.setting.AllowedSettingValues.text;
import static io.lograft.metadata.setting.NumericSettingRange.ints;
import static io.lograft.metadata.setting.Setting.Change.AT_RUN_TIME;
import static io.lograft.metadata.setting.Setting.Change.AT_START_AND_ANNOUNCED;

/**
 * Defines a broker's operational settings, such as its rack, logging, the web console and the schema registry's
 * address.
 */
public final class OperationsSettingTable {
    private static final String LEVEL = "([\\w.$]+=)?(?i:trace|debug|info|warn|error|off)";

    static final SettingSectionBuilder ROWS = new SettingSectionBuilder(SettingSection.OPERATIONS);

    public static final Setting<String> RACK = ROWS.broker(
                    "broker.rack", matching("\\P{Cc}{1,100}", "a name of up to 100 characters"))
            .changes(AT_START_AND_ANNOUNCED)
            .described("The rack, zone or room of this broker. A partition's replicas are placed in different racks.");

    public static final Setting<String> LOGGING_LEVEL = ROWS.broker(
                    "logging.level",
                    matching(
                            LEVEL + "(, *" + LEVEL + "){0,49}",
                            "trace, debug, info, warn, error or off, also as LOGGER=LEVEL, up to 50, separated by commas"))
            .byDefault("info")
            .changes(AT_RUN_TIME)
            .described("How much the broker logs. LOGGER=LEVEL applies to one package or class, as in"
                    + " info,io.lograft.broker.replica=debug.");

    public static final Setting<String> LOGGING_FORMAT = ROWS.broker(
                    "logging.format", matching("(?i)text|json", "text or json"))
            .byDefault("text")
            .changes(AT_RUN_TIME)
            .described("With text, the broker logs lines for people. With json, it logs one JSON document a line.");

    public static final Setting<Boolean> READS_KAFKA_VARIABLES = ROWS.broker("kafka.variables.enable", flag())
            .described(
                    "If true, the broker also reads the variables of Kafka's images, such as KAFKA_NUM_PARTITIONS and"
                            + " KAFKA_CFG_NUM_PARTITIONS. Every other source overrides them. The default is true, unless"
                            + " the broker is started with a file or has data from version 0.2.0 or earlier.");

    public static final Setting<Boolean> HAS_CONSOLE = ROWS.broker("console.enable", flag())
            .byDefault(true)
            .described("If true, the HTTP listener serves the console. Without security, the console shows records to"
                    + " all who can reach it.");

    public static final Setting<Integer> SCHEMAS_REPLICATION = ROWS.broker(
                    "schemas.topic.replication.factor", ints(1, 15))
            .byDefault(3)
            .described("The number of replicas of __schemas, the topic that stores the built-in schema registry. It"
                    + " gets fewer if the cluster has fewer brokers.");

    public static final Setting<Integer> SCHEMA_IDS_PAUSED = ROWS.broker(
                    "schema.ids.paused", ints(0, Integer.MAX_VALUE))
            .byDefault(0)
            .changes(Setting.Change.ONLY_AT_RUN_TIME)
            .described("If above 0, the built-in schema registry gives no new ids, because records may name ids that it"
                    + " lacks. A mirror or a restore of the metadata sets it. lograft schema config --mode READWRITE"
                    + " ends the pause, and lets the ids jump this many times.");

    public static final Setting<String> SCHEMA_REGISTRY_URL = ROWS.broker(
                    "schema.registry.url", list("http://… or https://…, several with commas"))
            .described(
                    "A schema registry with Confluent's REST API. The console and \"consume --decode\" use it to show"
                            + " Avro, Protobuf and JSON Schema records as JSON. Several URLs are tried in order.");

    public static final Setting<String> SCHEMA_REGISTRY_SECURITY_DIR = ROWS.broker(
                    "schema.registry.security.dir", text("a directory"))
            .described("The files with which the broker signs in at the schema registry. Each is optional: ca.crt, user"
                    + " and password, token, tls.crt and tls.key.");

    public static final Setting<String> CONSOLE_CONTACT = ROWS.broker("console.contact", text("a name or an address"))
            .described("Whom the console tells a user to ask for a missing right, such as \"the platform team\".");

    public static final Setting<String> CONSOLE_HOSTS = ROWS.broker(
                    "console.allowed.hosts", list("host names without ports, several with commas, or *"))
            .described("Further names under which browsers may open the console without TLS. Other public names are"
                    + " refused, which stops DNS rebinding. The same holds for reads at the rest:// listener.");

    public static final Setting<Boolean> CONSOLE_TAKES_REMOTE_CHANGES = ROWS.broker(
                    "console.remote.changes.enable", flag())
            .byDefault(false)
            .described("If true, browsers on other machines may make changes in the console without signing in. That"
                    + " includes the host of a container. It has no effect with security.mode=required.");

    private OperationsSettingTable() {}
}
