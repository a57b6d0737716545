package io.lograft.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.lograft.broker.app.process.ProcessIdentity;
import io.lograft.model.PropertiesText;
import java.io.StringReader;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LocalClusterLayoutTest {
    private static final Path DIRECTORY = Path.of("/data/local");

    @Test
    void aStartKeepsTheLinesThatWereAdded() {
        String added = "# mine \\\nnum.partitions = 6\n\nlogging.level=info,\\\n  listeners=debug\n";
        String edited = layout(3).configText(2, Set.of(LocalClusterLayout.OptionalListener.values()), "") + added
                + "log.dirs : /a,\\\n  /b\n";

        String next = layout(3).configText(2, Set.of(), edited.replace("\n", "\r\n"));

        assertThat(next).isEqualTo(layout(3).configText(2, Set.of(), "") + added);
        assertThat(layout(3).configText(2, Set.of(), next)).isEqualTo(next);
    }

    @Test
    void aSettingForAllBrokersReplacesTheFormerValueAndIsKept() {
        Map<String, String> settings = layout(3).checked(List.of("balance.mode=off", "broker.rack=a\\b"));
        String former = layout(3).configText(2, Set.of(), "") + "balance.mode = even\n";
        assertThat(LocalBrokerConfigEditor.has(former, settings)).isFalse();

        String next = layout(3).configText(2, Set.of(), LocalBrokerConfigEditor.with(former, settings));

        assertThat(LocalBrokerConfigEditor.has(next, settings)).isTrue();
        assertThat(PropertiesText.parse(next)).containsAllEntriesOf(settings);
        assertThat(next).doesNotContain("even");
    }

    @Test
    void aNewClusterMayBeInADirectoryOfAnyName() {
        LocalClusterLayout odd =
                new LocalClusterLayout(Path.of("/no/a$b #1"), layout(1).ports(), 1);

        assertThat(odd.checked(List.of("balance.mode=off"))).containsOnlyKeys("balance.mode");
    }

    @Test
    void aSettingMayReferToTheKafkaListener() {
        assertThat(layout(3).checked(List.of("kafka.listener.names=LOCAL")))
                .containsEntry("kafka.listener.names", "LOCAL");
    }

    @ParameterizedTest
    @CsvSource({
        "balance.mode, is not KEY=VALUE",
        "log.dirs=/a, sets it itself",
        "balance.mode=always, advise",
        "balance.mdoe=off, balance.mdoe"
    })
    void aSettingThatNoBrokerWouldStartWithIsRefused(String set, String why) {
        assertThatThrownBy(() -> layout(3).checked(List.of(set))).hasMessageContaining(why);
    }

    @Test
    void brokersAreTenPortsApartAndTakeThreeEach() {
        LocalClusterPorts ports = new LocalClusterPorts(7400, LocalClusterPorts.DEFAULT_KAFKA_BASE);
        assertThat(ports.grpc(1)).isEqualTo(7400);
        assertThat(ports.raft(1)).isEqualTo(7401);
        assertThat(ports.http(1)).isEqualTo(7402);
        assertThat(ports.grpc(3)).isEqualTo(7420);
        assertThat(layout(3).bootstrap()).isEqualTo("127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420");
    }

    @Test
    void theConfigurationOfABrokerIsAPropertiesFile() throws Exception {
        Properties properties = new Properties();
        properties.load(
                new StringReader(layout(3).configText(2, Set.of(LocalClusterLayout.OptionalListener.values()), "")));
        assertThat(properties)
                .containsEntry("broker.id", "2")
                .containsEntry(
                        "listeners",
                        "grpc://127.0.0.1:7410,raft://127.0.0.1:7411,http://127.0.0.1:7412,kafka://127.0.0.1:9093"
                                + ",registry://127.0.0.1:7414,rest://127.0.0.1:7415")
                .containsEntry("metadata.voters", "1@127.0.0.1:7401,2@127.0.0.1:7411,3@127.0.0.1:7421")
                .containsEntry("metadata.dir", "/data/local/broker-2/metadata")
                .containsEntry("log.dirs", "/data/local/broker-2/log")
                .hasSize(5);
    }

    @Test
    void kafkasPortIsItsOwnOrNextToTheOthersOrNone() {
        assertThat(new LocalClusterPorts(7400, LocalClusterPorts.DEFAULT_KAFKA_BASE).kafka(3))
                .hasValue(9094);
        assertThat(new LocalClusterPorts(7500, LocalClusterPorts.DEFAULT_KAFKA_BASE).kafka(3))
                .hasValue(7523);
        assertThat(new LocalClusterPorts(7500, 19_092).kafka(3)).hasValue(19_094);
        assertThat(new LocalClusterPorts(7400, 0).kafka(3)).isEmpty();
        assertThat(layout(3).config(1, Set.of()).get("listeners")).doesNotContain("kafka");
    }

    @Test
    void theRegistryLeavesItsPortToKafkasProtocol() {
        assertThat(new LocalClusterPorts(7500, LocalClusterPorts.DEFAULT_KAFKA_BASE).registry(2, 3))
                .hasValue(7514);
        assertThat(new LocalClusterPorts(7500, 7503).registry(1, 3)).isEmpty();
    }

    @Test
    void plainHttpIsFivePortsUpUnlessKafkasProtocolIsThere() {
        assertThat(new LocalClusterPorts(7500, LocalClusterPorts.DEFAULT_KAFKA_BASE).rest(1, 3))
                .hasValue(7505);
        assertThat(new LocalClusterPorts(7500, 7503).rest(1, 3)).isEmpty();
        assertThat(layout(3).config(1, Set.of()).get("listeners")).doesNotContain("rest");
    }

    @Test
    void votersAreAnOddNumberAndAtMostFive() {
        assertThat(voterCount(1)).isEqualTo(1);
        assertThat(voterCount(2)).isEqualTo(1);
        assertThat(voterCount(4)).isEqualTo(3);
        assertThat(voterCount(6)).isEqualTo(5);
        assertThat(voterCount(20)).isEqualTo(5);
    }

    @Test
    void numbersThatFitNoMachineAreRefused() {
        assertThatThrownBy(() -> layout(0)).hasMessage("0 brokers are not in 1..50");
        assertThatThrownBy(() -> layout(51)).hasMessage("51 brokers are not in 1..50");
        assertThatThrownBy(() -> new LocalClusterPorts(0, 0)).hasMessage("port 0 is not in 1..65535");
        assertThatThrownBy(() -> new LocalClusterLayout(DIRECTORY, new LocalClusterPorts(65_530, 0), 2))
                .hasMessageContaining("ports above 65535");
    }

    @Test
    void aProcessIsFoundOnlyWhileItIsTheOneThatWasMarked() {
        ProcessIdentity self = ProcessIdentity.of(ProcessHandle.current());
        assertThat(ProcessIdentity.parse(self.text())).contains(self);
        assertThat(self.find()).contains(ProcessHandle.current());
        assertThat(new ProcessIdentity(self.pid(), self.startedAtMs() - 1000, "").find())
                .isEmpty();
        assertThat(ProcessIdentity.parse("")).isEmpty();
        assertThat(ProcessIdentity.parse("1 2 3 4")).isEmpty();
        assertThat(ProcessIdentity.parse("12 x")).isEmpty();
    }

    @Test
    void aStepOfTheClockLeavesTheMarkRight() {
        ProcessIdentity self = ProcessIdentity.of(ProcessHandle.current());
        assumeFalse(self.startedInBoot().isEmpty(), "this system does not tell when a process began");
        ProcessIdentity beforeTheStep =
                new ProcessIdentity(self.pid(), self.startedAtMs() - 5000, self.startedInBoot());
        assertThat(beforeTheStep.find()).contains(ProcessHandle.current());
        assertThat(new ProcessIdentity(self.pid(), self.startedAtMs(), "another-boot/7").find())
                .isEmpty();
        assertThat(ProcessIdentity.parse(self.pid() + " " + self.startedAtMs() + "\n")
                        .flatMap(ProcessIdentity::find))
                .as("written by an earlier version")
                .contains(ProcessHandle.current());
    }

    @Test
    void aProcessOfAnotherUserIsNamedAtOnce() {
        ProcessHandle.Info info = (ProcessHandle.Info) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ProcessHandle.Info.class},
                (proxy, method, arguments) -> Optional.of("root"));
        ProcessHandle other = (ProcessHandle) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ProcessHandle.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "destroy", "destroyForcibly" -> false;
                    case "isAlive" -> true;
                    case "pid" -> 5134L;
                    case "info" -> info;
                    default -> throw new UnsupportedOperationException(method.getName());
                });
        assertThatThrownBy(() -> LocalProcessKiller.terminate(other))
                .hasMessage("process 5134 belongs to root; run the command as root");
        assertThatThrownBy(() -> LocalProcessKiller.kill(other)).hasMessageStartingWith("process 5134 belongs to root");
    }

    @Test
    void theLineThatSaysWhyABrokerEndedIsFound() {
        assertThat(BrokerExitReason.find(List.of("started", "error: X: why", "")))
                .isEqualTo("error: X: why");
        assertThat(BrokerExitReason.find(List.of(
                        "12:00 INFO fine",
                        "Exception in thread main: a",
                        "\tat b.c",
                        "Caused by: d: outer",
                        "\tat e",
                        "Caused by: java.net.BindException: Address already in use",
                        "\tat f",
                        "\t... 7 more")))
                .isEqualTo("java.net.BindException: Address already in use");
        assertThat(BrokerExitReason.find(List.of("12:00 INFO fine", "12:01 ERROR gone")))
                .isEqualTo("12:01 ERROR gone");
        assertThat(BrokerExitReason.find(List.of())).isEqualTo("it printed nothing");
    }

    @Test
    void residentMemoryIsReadFromWhatTheSystemSays() {
        assertThat(ProcessMemory.parse("Name:\tjava\nVmRSS:\t  2048 kB\n")).isEqualTo(2L << 20);
        assertThat(ProcessMemory.parse("Name:\tjava\n")).isEqualTo(-1);
    }

    private static int voterCount(int brokerCount) {
        return layout(brokerCount)
                .config(1, Set.of(LocalClusterLayout.OptionalListener.values()))
                .get("metadata.voters")
                .split(",")
                .length;
    }

    private static LocalClusterLayout layout(int brokerCount) {
        return new LocalClusterLayout(
                DIRECTORY, new LocalClusterPorts(7400, LocalClusterPorts.DEFAULT_KAFKA_BASE), brokerCount);
    }
}
