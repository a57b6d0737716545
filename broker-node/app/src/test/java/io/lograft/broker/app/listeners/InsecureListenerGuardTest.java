package io.lograft.broker.app.listeners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.ConfigLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InsecureListenerGuardTest {
    private static final String WIDE =
            "listeners=grpc://localhost:7400,raft://localhost:7401,http://localhost:7402,kafka://:9092";

    @TempDir
    Path logs;

    @Test
    void oneListenerBeyondLoopbackNeedsAChoiceEvenAfterAStartAtLoopback() throws Exception {
        for (int round = 0; round < 2; round++) {
            assertThatThrownBy(() -> start(WIDE))
                    .hasMessageContainingAll(":9092", "security.dir", "security.mode=open");
            start();
        }
        start(WIDE, "security.mode=open");
    }

    @Test
    void dataOfTheFirstReleaseStayOpenUntilTheyWereSecureOnce() throws Exception {
        Files.writeString(logs.resolve("meta.properties"), "");
        start(WIDE);
        start(WIDE);
        start(WIDE, "security.dir=certificates");

        assertThatThrownBy(this::start).hasMessageContaining("was secure when it last ran");
        start("security.mode=open");
        start();
    }

    @Test
    void kafkasVariablesOpenANewBrokerAlsoAtItsLaterStarts() throws Exception {
        start();
        start();
        assertThat(isOpenedByAVariable()).isTrue();
    }

    @Test
    void kafkasVariablesNeverOpenABrokerOfTheSecondRelease() throws Exception {
        Files.writeString(logs.resolve("meta.properties"), "");
        Files.writeString(logs.resolve(".security"), "");
        assertThat(isOpenedByAVariable()).isFalse();
        start();
        assertThat(isOpenedByAVariable()).isFalse();
    }

    private boolean isOpenedByAVariable() throws ConfigException {
        Map<String, String> environment =
                Map.of("LOGRAFT_LOG_DIRS", logs.toString(), "KAFKA_LISTENERS", "PLAINTEXT://:9092");
        return ConfigLoader.load(Optional.empty(), environment, List.of())
                .network()
                .grpc()
                .isAllInterfaces();
    }

    @ParameterizedTest
    @CsvSource({
        "security.mode=required, with a security.dir",
        "security.mode=open security.dir=x, open without security.dir",
        "sasl.oauthbearer.jwks.endpoint.url=file:/keys, expected.issuer",
        "sasl.oauthbearer.jwks.endpoint.url=http://issuer.example/keys, need TLS",
        "'super.users=User:a,User:b', semicolons",
        "'ssl.principal.mapping.rules=RULE:^CN=(.*)', RULE:PATTERN/REPLACEMENT"
    })
    void settingsThatWouldNotProtectStopTheStart(String settings, String complaint) {
        assertThatThrownBy(() -> start(settings.split(" ", -1)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(complaint);
    }

    private void start(String... settings) throws ConfigException, IOException {
        InsecureListenerGuard listeners = new InsecureListenerGuard(
                ConfigLoader.load(Optional.empty(), Map.of("LOGRAFT_LOG_DIRS", logs.toString()), List.of(settings)));
        listeners.check();
        listeners.writeMarkersAndLog();
        Files.writeString(logs.resolve("meta.properties"), "");
    }
}
