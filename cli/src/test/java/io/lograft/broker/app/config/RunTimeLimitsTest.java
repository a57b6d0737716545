package io.lograft.broker.app.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.Founding;
import io.lograft.broker.MetadataCommandFixture;
import io.lograft.broker.app.member.BrokerReplicationStack;
import io.lograft.broker.app.member.ReplicationStackSettingsFactory;
import io.lograft.broker.app.remote.wiring.RemoteStorageWiring;
import io.lograft.broker.budget.ConnectionLimitsConfig;
import io.lograft.broker.budget.SimpleApiLimits;
import io.lograft.broker.cluster.MetadataImageListener;
import io.lograft.broker.cluster.SettingChangeListener;
import io.lograft.broker.host.scrub.ScrubConfig;
import io.lograft.broker.replica.compaction.Compactor;
import io.lograft.broker.service.DynamicConfigService;
import io.lograft.broker.service.EffectiveSettingResolver;
import io.lograft.broker.service.SettingLimitChecker.OnExcess;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.control.MetadataCommandResult;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.SettingValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

final class RunTimeLimitsTest {
    private static final SettingsOwner ALL = SettingsOwner.ALL_BROKERS;
    private static final SettingsOwner SELF = SettingsOwner.broker(new BrokerId(1));

    private ClusterImage image = ClusterImage.empty();

    /** The records of all components whose limits can change at run time. */
    private record Limits(
            ConnectionLimitsConfig connections,
            SimpleApiLimits simpleApi,
            Compactor.Settings compaction,
            BrokerReplicationStack.Maintenance maintenance,
            RemoteStorageWiring.Limits remote) {}

    @BeforeEach
    void formCluster() {
        Founding.commands("test").forEach(this::submit);
        for (int id = 1; id <= 2; id++) {
            UUID own = new UUID(7, id);
            BrokerAddress address = new BrokerAddress("localhost", 7400 + id, "");
            submit(MetadataCommandFixture.registerBroker(
                    new BrokerId(id), own, "test", address, List.of(new DirectoryId(own)), true));
        }
    }

    static Stream<String> limitKeys() {
        return Stream.of(
                "log.cleaner.io.max.bytes.per.second",
                "log.scrub.bytes.per.second",
                "max.connection.creation.rate",
                "max.connections",
                "max.connections.per.ip",
                "max.connections.per.ip.overrides",
                "max.fetch.calls.per.user",
                "max.publish.calls.per.user",
                "max.publish.streams.per.user",
                "max.subscribe.streams.per.user",
                "producer.id.expiration.ms",
                "remote.log.manager.fetch.max.bytes.per.second",
                "remote.storage.upload.max.bytes.per.second",
                "replica.alter.log.dirs.io.max.bytes.per.second");
    }

    @ParameterizedTest
    @MethodSource("limitKeys")
    void aChangedLimitMeansWhatItMeansInAFile(String key) throws ConfigException {
        String value = key.endsWith("overrides") ? "127.0.0.2:3, [::1]:4" : "5000";
        Limits usual = limits();
        Limits ofFile = limits(key + "=" + value);

        assertThat(set(ALL, key, value, OnExcess.REFUSE)).isEqualTo(MetadataCommandReply.OK);

        assertThat(limits()).isEqualTo(ofFile).isNotEqualTo(usual);
    }

    @Test
    void aBrokersOwnValueWinsOverTheClustersAndThatOverItsFile() throws ConfigException {
        String key = "max.connections";
        set(SettingsOwner.broker(new BrokerId(2)), key, "40", OnExcess.REFUSE);
        assertThat(limits(key + "=10").connections().clientsMax()).isEqualTo(10);
        set(ALL, key, "20", OnExcess.REFUSE);
        assertThat(limits(key + "=10").connections().clientsMax()).isEqualTo(20);
        set(SELF, key, "30", OnExcess.REFUSE);
        assertThat(limits(key + "=10").connections().clientsMax()).isEqualTo(30);

        set(SELF, key, "", OnExcess.REFUSE);
        set(ALL, key, "", OnExcess.REFUSE);
        assertThat(limits(key + "=10").connections().clientsMax()).isEqualTo(10);
    }

    @Test
    void aComponentIsToldOnlyOfChangesToItsOwnSettings() {
        List<Long> rates = new ArrayList<>();
        MetadataImageListener listener = new SettingChangeListener<>(
                BrokerSettings.DEFAULTS, ScrubConfig::of, scrub -> rates.add(scrub.bytesPerSecond()));
        for (String change : List.of(
                "max.connections=20",
                "log.scrub.bytes.per.second=5000",
                "max.connections=30",
                "log.scrub.bytes.per.second=")) {
            ClusterImage before = image;
            int equals = change.indexOf('=');
            set(ALL, change.substring(0, equals), change.substring(equals + 1), OnExcess.REFUSE);
            listener.imageChanged(before, image, Optional.empty());
        }

        assertThat(rates).containsExactly(5000L, 4L << 20);
    }

    @Test
    void theHostsOfTheFileKeepTheAddressesOfTheStart() throws ConfigException {
        String overrides = "max.connections.per.ip.overrides";
        NetworkConfig network = ConfigLoader.load(Optional.empty(), Map.of(), List.of(overrides + "=127.0.0.2:3"))
                .network();
        BrokerSettings unreadable = BrokerSettings.atStart(
                new BrokerId(1),
                setting -> Optional.of("must not be parsed again")
                        .filter(any -> setting.key().equals(overrides)));

        assertThat(network.connections(unreadable.at(image)).overrides()).isEqualTo(Map.of("127.0.0.2", 3));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
                    message.max.bytes | 99999999 | REFUSE | message.max.bytes.excess=lower take that instead
                    log.cleaner.io.max.bytes.per.second | 5 | REFUSE | the limit is 1024
                    log.cleaner.io.max.bytes.per.second | 5 | LOWER | the limit is 1024
                    log.cleaner.backoff.ms | 1 | REFUSE | set it in each broker's file
                    log.retention.hours | 1 | REFUSE | change log.retention.ms instead
                    retention.ms | 1 | REFUSE | change log.retention.ms instead
                    num.io.threads | 9 | REFUSE | lograft broker config lists their settings
                    max.connections | 0 | REFUSE | you could not change it back
                    max.connections.per.ip | 0 | REFUSE | admit your own address with max.connections.per.ip.overrides
                    max.connections.per.ip.overrides | localhost:5 | REFUSE | not 'localhost'
                    max.connections.per.ip.overrides | 127.0.0.1 | REFUSE | is not HOST:COUNT
                    """)
    void aRefusalNamesTheCureThatFits(String key, String value, OnExcess onExcess, String ending) {
        assertThat(set(ALL, key, value, onExcess).message()).endsWith(ending);
    }

    @Test
    void theLastAddressThatMayConnectKeepsItsOverride() {
        String overrides = "max.connections.per.ip.overrides";
        set(ALL, overrides, "127.0.0.1:5", OnExcess.REFUSE);
        assertThat(set(ALL, "max.connections.per.ip", "0", OnExcess.REFUSE).isOk())
                .isTrue();
        assertThat(set(ALL, overrides, "", OnExcess.REFUSE).message()).contains("would lock out every client");
    }

    @Test
    void aChangeCannotReplaceTheAddressesThatTheFileAdmits() {
        String overrides = "max.connections.per.ip.overrides";
        Map<String, String> file = Map.of("max.connections.per.ip", "0", overrides, "localhost:5");

        for (SettingsOwner owner : List.of(ALL, SELF)) {
            assertThat(set(owner, overrides, "192.0.2.7:0", file).message()).contains("would lock out every client");
        }
        assertThat(set(ALL, overrides, "192.0.2.7:0, 127.0.0.1:5", file).message())
                .isEmpty();
        assertThat(set(ALL, overrides, "", file).message()).isEmpty();
    }

    @Test
    void aBrokersOwnOverridesCannotReplaceTheLastAddressThatMayConnect() {
        String overrides = "max.connections.per.ip.overrides";
        set(ALL, overrides, "127.0.0.1:5", OnExcess.REFUSE);
        set(ALL, "max.connections.per.ip", "0", OnExcess.REFUSE);

        assertThat(set(SELF, overrides, "127.0.0.2:0", OnExcess.REFUSE).message())
                .contains("would lock out every client");
        assertThat(set(SELF, overrides, "127.0.0.2:1", OnExcess.REFUSE).message())
                .isEmpty();
    }

    private MetadataCommandReply set(SettingsOwner owner, String key, String value, OnExcess onExcess) {
        return set(
                owner, key, value, Map.of("message.max.bytes.excess", onExcess == OnExcess.LOWER ? "lower" : "refuse"));
    }

    private MetadataCommandReply set(SettingsOwner owner, String key, String value, Map<String, String> file) {
        Map<String, SettingValue> configured = new HashMap<>();
        file.forEach((name, text) -> configured.put(name, new SettingValue(text, "file")));
        return new DynamicConfigService(
                        command -> CompletableFuture.completedFuture(submit(command)),
                        new EffectiveSettingResolver(new BrokerId(1), configured),
                        () -> image)
                .alter(owner, Map.of(key, value), List.of(), false)
                .join();
    }

    private Limits limits(String... file) throws ConfigException {
        LoadedBrokerConfig loaded = ConfigLoader.read(Optional.empty(), Map.of(), List.of(file));
        BrokerConfig config = loaded.config();
        BrokerSettings settings = loaded.atStart().at(image);
        return new Limits(
                config.network().connections(settings),
                SimpleApiLimits.of(settings, config.heap().plan()),
                Compactor.Settings.of(settings, config.heap().plan()),
                ReplicationStackSettingsFactory.maintenance(config, settings),
                RemoteStorageWiring.Limits.of(settings));
    }

    private MetadataCommandReply submit(MetadataCommand command) {
        MetadataCommandResult result = MetadataCommandDispatcher.decide(image, image.index() + 1, command);
        image = image.apply(image.index() + 1, result.records());
        return result.reply();
    }
}
