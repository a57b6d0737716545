package io.lograft.broker.app.config;

import io.lograft.broker.app.schema.SchemaRegistryUrl;
import io.lograft.broker.service.policy.TopicPolicy;
import io.lograft.metadata.control.ConnectionLimitSettings;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.metadata.setting.NetworkSettingTable;
import io.lograft.metadata.setting.OperationsSettingTable;
import io.lograft.metadata.setting.QuorumSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.metadata.setting.StorageSettingTable;
import io.lograft.model.BrokerId;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The keys of a broker's configuration, with parsers for the value types that only the broker knows, such as addresses
 * and paths.
 */
final class BrokerConfigKeys {
    static final Setting<BrokerId> BROKER_ID = NetworkSettingTable.BROKER_ID.readAs(BrokerId::new);
    static final Setting<ListenerAddresses> LISTENERS =
            NetworkSettingTable.LISTENERS.readAs(text -> ListenerAddresses.parse(split(text)));
    static final Setting<List<HostPort>> ADVERTISED_LISTENERS =
            NetworkSettingTable.ADVERTISED_LISTENERS.readAs(BrokerConfigKeys::advertised);
    static final Setting<HostPort> ADVERTISED_ADDRESS =
            NetworkSettingTable.ADVERTISED_ADDRESS.readAs(BrokerConfigKeys::remote);
    static final Setting<Map<BrokerId, HostPort>> EXTERNAL_ADDRESSES =
            NetworkSettingTable.EXTERNAL_ADDRESSES.readAs(BrokerConfigKeys::addressesByBroker);
    static final Setting<Map<String, Integer>> CONNECTIONS_PER_IP_OVERRIDES =
            NetworkSettingTable.CONNECTIONS_PER_IP_OVERRIDES.readAs(BrokerConfigKeys::countsByAddress);
    static final Setting<List<Path>> LOG_DIRS = StorageSettingTable.LOG_DIRS.readAs(BrokerConfigKeys::paths);
    static final Setting<List<VoterAddress>> METADATA_VOTERS =
            QuorumSettingTable.METADATA_VOTERS.readAs(BrokerConfigKeys::voters);
    static final Setting<List<VoterAddress>> BOOTSTRAP_SERVERS = QuorumSettingTable.BOOTSTRAP_SERVERS.readAs(
            text -> KafkaListenerTranslator.candidateAddresses(split(text)));
    static final Setting<Path> METADATA_DIR = QuorumSettingTable.METADATA_DIR.readAs(BrokerConfigKeys::path);
    static final Setting<List<SchemaRegistryUrl>> SCHEMA_REGISTRY_URL =
            OperationsSettingTable.SCHEMA_REGISTRY_URL.readAs(BrokerConfigKeys::registries);
    static final Setting<Path> SCHEMA_REGISTRY_SECURITY_DIR =
            OperationsSettingTable.SCHEMA_REGISTRY_SECURITY_DIR.readAs(BrokerConfigKeys::path);

    /** All settings that a broker's configuration may have, by key, in the order of the table. */
    static final Map<String, Setting<?>> ALL = all(
            BROKER_ID,
            LISTENERS,
            ADVERTISED_LISTENERS,
            ADVERTISED_ADDRESS,
            EXTERNAL_ADDRESSES,
            CONNECTIONS_PER_IP_OVERRIDES,
            LOG_DIRS,
            METADATA_VOTERS,
            BOOTSTRAP_SERVERS,
            METADATA_DIR,
            SCHEMA_REGISTRY_URL,
            SCHEMA_REGISTRY_SECURITY_DIR,
            SecurityConfigParser.DIRECTORY,
            SecurityConfigParser.MODE,
            SecurityConfigParser.SUPER_USERS,
            SecurityConfigParser.PRINCIPAL_RULES,
            SecurityConfigParser.AUDIT_FILE,
            SecurityConfigParser.TLS_VERSIONS,
            SecurityConfigParser.TLS_SUITES,
            SecurityConfigParser.TOKEN_KEYS,
            SecurityConfigParser.TOKEN_AUDIENCES,
            SaslConfigParser.TLS_MECHANISMS,
            SaslConfigParser.LISTENERS,
            SaslConfigParser.MECHANISMS,
            SaslConfigParser.KEYTAB,
            SaslConfigParser.RULES);

    private static final int VOTERS_MAX = 7;

    private BrokerConfigKeys() {}

    /** Users can read a broker's settings, so a URL must not have a password. */
    private static List<SchemaRegistryUrl> registries(String urls) {
        List<SchemaRegistryUrl> addresses = SchemaRegistryUrl.parseAll(urls);
        if (addresses.stream().anyMatch(address -> address.userInfo().isPresent())) {
            throw new IllegalArgumentException("put the user and the password into schema.registry.security.dir");
        }
        return addresses;
    }

    /**
     * Indexes all file settings by key. The {@code converted} ones replace their untyped definitions, so that all bad
     * values are reported together.
     */
    private static Map<String, Setting<?>> all(Setting<?>... converted) {
        Map<String, Setting<?>> all = new LinkedHashMap<>();
        Stream.of(SettingTable.all(), TopicPolicy.SETTINGS, List.of(converted))
                .<Setting<?>>flatMap(List::stream)
                .filter(Setting::isInFile)
                .forEach(setting -> all.put(setting.key(), setting));
        return Collections.unmodifiableMap(all);
    }

    private static List<HostPort> advertised(String text) {
        List<HostPort> addresses = new ArrayList<>();
        for (String part : split(text)) {
            if (!part.startsWith("kafka://")) {
                throw new IllegalArgumentException("\"" + part + "\" is no kafka:// address");
            }
            HostPort address = HostPort.parse(part.substring("kafka://".length()));
            addresses.add(address.host().isEmpty() && address.port() > 0 ? address : remote(address.toString()));
        }
        return List.copyOf(addresses);
    }

    private static Map<BrokerId, HostPort> addressesByBroker(String text) {
        Map<BrokerId, HostPort> addresses = new LinkedHashMap<>();
        for (String part : split(text)) {
            if (!part.matches("[0-9]{1,9}@[\\w.:%\\[\\]-]+")) {
                throw new IllegalArgumentException("\"" + part + "\" is not ID@HOST:PORT");
            }
            int at = part.indexOf('@');
            BrokerId broker = new BrokerId(Integer.parseInt(part.substring(0, at)));
            HostPort address = remote(part.substring(at + 1));
            if (addresses.containsValue(address) || addresses.put(broker, address) != null) {
                throw new IllegalArgumentException("\"" + part + "\" repeats a broker or an address");
            }
        }
        return addresses;
    }

    private static HostPort remote(String text) {
        HostPort address = HostPort.parse(text);
        if (address.isAllInterfaces() || address.port() == 0) {
            throw new IllegalArgumentException("others cannot connect to it");
        }
        return address;
    }

    private static Map<String, Integer> countsByAddress(String text) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        for (Map.Entry<String, Integer> given :
                ConnectionLimitSettings.countsByHost(text).entrySet()) {
            String host = given.getKey();
            try {
                for (InetAddress address : InetAddress.getAllByName(host)) {
                    counts.put(address.getHostAddress(), given.getValue());
                }
            } catch (UnknownHostException unknown) {
                throw new IllegalArgumentException(host, unknown);
            }
        }
        return counts;
    }

    private static List<VoterAddress> voters(String text) {
        List<VoterAddress> found = VoterAddress.parseList(String.join(",", split(text)));
        if (found.size() > VOTERS_MAX) {
            throw new IllegalArgumentException(found.size() + " voters");
        }
        return found.stream().sorted(Comparator.comparing(VoterAddress::broker)).toList();
    }

    private static List<Path> paths(String text) {
        List<Path> paths = split(text).stream().map(BrokerConfigKeys::path).toList();
        if (paths.stream().distinct().count() < paths.size()) {
            throw new IllegalArgumentException("a directory is listed twice");
        }
        return paths;
    }

    private static Path path(String text) {
        if (text.isEmpty()) {
            throw new IllegalArgumentException("empty");
        }
        return Path.of(text);
    }

    /** The parts between commas; throws IllegalArgumentException where one is empty. */
    private static List<String> split(String text) {
        List<String> parts =
                Arrays.stream(text.split(",", -1)).map(String::strip).toList();
        if (parts.stream().anyMatch(String::isEmpty)) {
            throw new IllegalArgumentException("empty part");
        }
        return parts;
    }
}
