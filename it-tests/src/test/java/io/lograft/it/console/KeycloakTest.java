package io.lograft.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.BrowserScripts;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.security.oauthbearer.ClientJwtValidator;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The files in examples/keycloak, with a real Keycloak: people in Chromium, and an application with Kafka's client. */
@Tag("console")
@Tag("chromium")
@Tag("keycloak")
class KeycloakTest {
    private static final Path EXAMPLE = Shell.ROOT.resolve("examples/keycloak");
    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

    @RegisterExtension
    final ClusterProcesses broker = new ClusterProcesses(1).withKafka();

    @TempDir
    Path directory;

    @Test
    void teamsSignInThroughKeycloakAndSeeOnlyTheirOwnTopics() throws Exception {
        Path security = directory.resolve("security");
        Operator admin = new Operator(broker, security.toString());
        try (KeycloakServer keycloak = new KeycloakServer(directory)) {
            String issuer = keycloak.url() + "/realms/shop";
            admin.runs("security init");
            broker.start(
                    directory,
                    "security.dir=" + security,
                    "sasl.oauthbearer.jwks.endpoint.url=" + issuer + "/protocol/openid-connect/certs",
                    "sasl.oauthbearer.expected.issuer=" + issuer,
                    "sasl.oauthbearer.expected.audience=lograft",
                    "sasl.oauthbearer.sub.claim.name=preferred_username",
                    "sasl.oauthbearer.groups.claim.name=groups",
                    "console.oidc.client.id=lograft-console");
            String console = "https://" + broker.httpAddress(1);
            keycloak.start(Files.readString(EXAMPLE.resolve("shop-realm.json"))
                    .replace("https://localhost:7402", console)
                    .replace("\"accessTokenLifespan\": 300", "\"accessTokenLifespan\": 15"));
            admin.runs("apply", EXAMPLE.resolve("teams.yaml").toString());

            assertThat(topicsOfApplication(security, issuer + "/protocol/openid-connect/token"))
                    .containsExactly("billing-invoices");
            BrowserScripts.assertPass(
                    BrowserScripts.shell()
                            .with("CONSOLE", console)
                            .with("KEYCLOAK", keycloak.url())
                            .with("KEYCLOAK_PASSWORD", keycloak.adminPassword),
                    "keycloak.test.js");
        }
    }

    /** Kafka's own handler gets the token, with the client's id and secret. */
    private List<String> topicsOfApplication(Path security, String tokenUrl) throws Exception {
        System.setProperty(ALLOWED_URLS, tokenUrl);
        try (Admin kafka = Admin.create(Map.of(
                "bootstrap.servers",
                broker.kafkaBootstrap(),
                "security.protocol",
                "SASL_SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                security + "/ca.crt",
                "sasl.mechanism",
                "OAUTHBEARER",
                "sasl.oauthbearer.token.endpoint.url",
                tokenUrl,
                "sasl.oauthbearer.jwt.validator.class",
                ClientJwtValidator.class.getName(),
                "sasl.login.callback.handler.class",
                OAuthBearerLoginCallbackHandler.class.getName(),
                "sasl.jaas.config",
                OAuthBearerLoginModule.class.getName()
                        + " required clientId=\"invoicing\" clientSecret=\"only-an-example\";"))) {
            return List.copyOf(kafka.listTopics().names().get());
        } finally {
            System.clearProperty(ALLOWED_URLS);
        }
    }
}
