package io.lograft.broker.kafka.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.metadata.command.Mirror;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MirrorSourceClientConfigTest {
    private static final Mirror.Source SOURCE = new Mirror.Source("127.0.0.1:1", "old.properties", "", "");
    private static final String MODULE =
            "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"a\" ";

    @Test
    void aLoginIsUsedOnlyForTheAddressesOfItsFile() {
        for (String listed : List.of("", "127.0.0.1:2")) {
            Map<String, String> file = Map.of("security.protocol", "sasl_ssl", "bootstrap.servers", listed);
            assertThatThrownBy(() -> new MirrorSourceClientConfig(SOURCE, file))
                    .hasMessageContaining("bootstrap.servers");
        }
        Map<String, String> file =
                Map.of("security.protocol", "SASL_SSL", "bootstrap.servers", "127.0.0.1:2, SASL_SSL://127.0.0.1:1");
        assertThat(new MirrorSourceClientConfig(SOURCE, file).bootstrap()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "password hunter2;",
                "password=\"a\" hunter2;",
                "password=my hunter2!;",
                "password=\"a\"; hunter2 hunter2;"
            })
    void aMistakeInAJaasLineDoesNotShowThePassword(String rest) {
        Map<String, String> file = Map.of(
                "bootstrap.servers",
                SOURCE.address(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                MODULE + rest);

        assertThatThrownBy(() -> new KafkaMirrorSourceClient(SOURCE, file).close())
                .isInstanceOf(RequestFailedException.class)
                .hasMessageContaining("old.properties cannot be used")
                .hasMessageNotContaining("hunter2")
                .hasNoCause();
    }

    @Test
    void anAbsentTokenServerIsNamedWithoutAStackTrace() {
        MirrorSourceClientConfig properties = new MirrorSourceClientConfig(
                SOURCE,
                Map.of(
                        KafkaClientConfigParser.TOKEN_URL,
                        "http://127.0.0.1:1/token",
                        "bootstrap.servers",
                        SOURCE.address()));
        Exception failure = new Exception("java.net.ConnectException: Connection refused\n\tat a.B.c(B.java:1)");

        assertThat(properties.unusable(failure))
                .hasMessageEndingWith(
                        "nothing answers at its " + KafkaClientConfigParser.TOKEN_URL + " (Connection refused)");
    }
}
