package io.lograft.broker.app.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.console.ConsoleSignOn;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConsoleSignOnSettingsTest {
    private static final String CLIENT = "security.dir=/no~console.oidc.client.id=console";
    private static final String TOKENS = CLIENT
            + "~sasl.oauthbearer.jwks.endpoint.url=file:/keys~sasl.oauthbearer.expected.audience=lograft"
            + "~sasl.oauthbearer.expected.issuer=";

    @Test
    void theClientIdIsAllThatAnIssuerWithAUrlNeeds() throws Exception {
        assertThat(read("security.dir=/no")).isEmpty();
        assertThat(read(TOKENS + "https://id.example/shop"))
                .contains(new ConsoleSignOn("https://id.example/shop", "console", "openid profile", "", "", false));
    }

    @Test
    void endpointsAndScopesCanBeNamed() throws Exception {
        assertThat(read(TOKENS + "urn:shop~console.oidc.scopes=openid api://x/all, offline_access"
                        + "~console.oidc.authorization.endpoint.url=https://a.example/in?audience=lograft"
                        + "~console.oidc.token.endpoint.url=https://b.example/token"))
                .contains(new ConsoleSignOn(
                        "urn:shop",
                        "console",
                        "openid api://x/all offline_access",
                        "https://a.example/in?audience=lograft",
                        "https://b.example/token",
                        false));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            urn:shop                                                                | expected.issuer
            http://id.example                                                       | expected.issuer
            https://id.example; script-src *                                        | expected.issuer
            https://id.example~console.oidc.token.endpoint.url=https://id.example/t | authorization.endpoint.url
            https://id.example~console.oidc.token.endpoint.url=http://id.example/t  | token.endpoint.url
            """)
    void aSettingThatCannotWorkIsNamed(String issuer, String setting) {
        assertThatThrownBy(() -> read(TOKENS + issuer)).hasMessageContaining(setting);
    }

    @Test
    void theBrokerMustAcceptTokens() {
        assertThatThrownBy(() -> read(CLIENT)).hasMessageContaining("sasl.oauthbearer.jwks.endpoint.url");
    }

    private static Optional<ConsoleSignOn> read(String sets) throws ConfigException {
        return ConfigLoader.load(Optional.empty(), Map.of(), List.of(sets.split("~", -1)))
                .security()
                .consoleSignOn();
    }
}
