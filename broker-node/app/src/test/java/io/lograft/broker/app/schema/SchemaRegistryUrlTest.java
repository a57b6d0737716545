package io.lograft.broker.app.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.report.SecretRedactor;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SchemaRegistryUrlTest {
    @ParameterizedTest
    @ValueSource(strings = {"se/cret", "/a+b=", "a@b", "a,b", "a?b#c", "100%", "a b", "a:b", "8081/x"})
    void aSecretMayHaveAnyCharacter(String secret) {
        assertThat(SchemaRegistryUrl.parseAll("https://KEY:" + secret + "@one_1:8081/api/, http://[::1]"))
                .containsExactly(
                        new SchemaRegistryUrl("https://one_1:8081/api", Optional.of("KEY:" + secret)),
                        new SchemaRegistryUrl("http://[::1]", Optional.empty()));
    }

    @Test
    void aSecretMayBeEncoded() {
        assertThat(SchemaRegistryUrl.parseAll("http://KEY:se%2Fcret@host")
                        .getFirst()
                        .userInfo())
                .contains("KEY:se/cret");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KEY:hunter2@host",
                "http://KEY:hunter2",
                "http://KEY:hunter2/x",
                "http://KEY:hunter2@",
                "http://KEY:hunter2@a b",
                "http://a,b",
                "http://a,"
            })
    void aRefusalShowsNoSecret(String url) {
        assertThatThrownBy(() -> SchemaRegistryUrl.parseAll(url))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void aDebugBundleHidesASecretWithASlash() {
        assertThat(SecretRedactor.PATTERNS_ONLY.redact("URL=https://KEY:se/cret@host:8081"))
                .isEqualTo("URL=https://[hidden]@host:8081");
    }
}
