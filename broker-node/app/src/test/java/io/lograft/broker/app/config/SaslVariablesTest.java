package io.lograft.broker.app.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.access.login.PlaintextSaslConfig;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Listeners with SASL in the variables of Apache's, Confluent's and Bitnami's images. */
final class SaslVariablesTest {
    private static final String SECURE = "LOGRAFT_SECURITY_DIR=/no/security\n";
    private static final String AUTHORIZER = "KAFKA_AUTHORIZER_CLASS_NAME=kafka.security.authorizer.AclAuthorizer\n";
    private static final String OVER_TLS = SECURE + AUTHORIZER + """
            KAFKA_LISTENERS=OUT://:9092
            KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=OUT:SASL_SSL
            """;

    @Test
    void theyMeanWhatAFileMeansButCannotAllowAPasswordInTheClear() throws Exception {
        String variables = AUTHORIZER + """
                KAFKA_ADVERTISED_LISTENERS=SASL_PLAINTEXT://kafka:9092
                KAFKA_CFG_SASL_ENABLED_MECHANISMS=GSSAPI,PLAIN
                KAFKA_SASL_PLAINTEXT_MECHANISMS=PLAIN
                KAFKA_SASL_KERBEROS_PRINCIPAL_TO_LOCAL_RULES=RULE:[1:$1]s/^/team-/
                KAFKA_LISTENER_NAME_SASL__PLAINTEXT_GSSAPI_SASL_JAAS_CONFIG=a.Krb5LoginModule required keyTab="/no/keytab";
                """;
        assertThatThrownBy(() -> read(variables))
                .hasMessageContainingAll("LOGRAFT_SECURITY_DIR", "LOGRAFT_SASL_PLAINTEXT_MECHANISMS");

        SaslConfig sasl = security(variables + SECURE + "LOGRAFT_SASL_PLAINTEXT_MECHANISMS=GSSAPI")
                .sasl();

        assertThat(sasl.plaintext()).isEqualTo(new PlaintextSaslConfig(Set.of(0), Set.of("GSSAPI")));
        assertThat(sasl.keytab()).contains(Path.of("/no/keytab"));
        assertThat(sasl.names().userOf("alice@SHOP", "SHOP")).isEqualTo("team-alice");
    }

    @Test
    void theSuperUsersAreKafkasUnlessLograftHasItsOwn() throws Exception {
        String variables = OVER_TLS + """
                KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=OUT:SASL_SSL
                KAFKA_SASL_ENABLED_MECHANISMS=PLAIN
                KAFKA_SUPER_USERS=User:ops;User:admin
                """;

        assertThat(security(variables).superUsers()).containsExactlyInAnyOrder("ops", "admin");
        assertThat(security(variables + "LOGRAFT_SUPER_USERS=User:root").superUsers())
                .containsExactly("root");
    }

    @ParameterizedTest
    @ValueSource(strings = {"KAFKA_", "KAFKA_LISTENER_NAME_OUT_", "KAFKA_LISTENER_NAME_OUT_OAUTHBEARER_"})
    void tokensAreCheckedAndNamedAsInKafka(String prefix) throws Exception {
        LoadedBrokerConfig reading = read(OVER_TLS + """
                KAFKA_SASL_ENABLED_MECHANISMS=OAUTHBEARER
                KAFKA_SASL_OAUTHBEARER_EXPECTED_AUDIENCE=everything
                %1$sSASL_OAUTHBEARER_EXPECTED_AUDIENCE=kafka
                %1$sSASL_OAUTHBEARER_EXPECTED_ISSUER=shop
                %1$sSASL_OAUTHBEARER_JWKS_ENDPOINT_URL=file:/no/keys
                %1$sSASL_OAUTHBEARER_SUB_CLAIM_NAME=client_id
                """.formatted(prefix));

        assertThat(reading.changes())
                .containsEntry("sasl.oauthbearer.expected.audience", "kafka")
                .containsEntry("sasl.oauthbearer.expected.issuer", "shop")
                .containsEntry("sasl.oauthbearer.jwks.endpoint.url", "file:/no/keys")
                .containsEntry("sasl.oauthbearer.sub.claim.name", "client_id");
    }

    @Test
    void bitnamisImageHasOtherMechanismsByDefaultAndUsersOfItsOwn() throws Exception {
        LoadedBrokerConfig reading = read(OVER_TLS + "KAFKA_CFG_NODE_ID=0\nKAFKA_CLIENT_USERS=alice");

        assertThat(reading.config().security().sasl().overTls())
                .containsExactlyInAnyOrder("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512");
        assertThat(reading.notes()).anyMatch(note -> note.matches(".*KAFKA_CLIENT_USERS.*user import.*"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            KAFKA_CFG_LISTENERS=OUT://:9092                | sasl.enabled.mechanisms=GSSAPI (the default)
            KAFKA_TLS_OUT_CLIENT_AUTH=required             | listener.name.out.ssl.client.auth=required
            KAFKA_CFG_SASL_ENABLED_MECHANISMS_FILE=/secret | sasl.enabled.mechanisms.file=/secret
            """)
    void unsupportedSettingsThatAnImageWouldDeriveAreRejected(String variable, String line) {
        assertThatThrownBy(() -> read(OVER_TLS + variable)).hasMessageContaining(line);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SASL_PLAINTEXT://:9092 | LOGRAFT_METADATA_VOTERS    | 1@localhost:7401
            SASL_SSL://:9092       | LOGRAFT_ADVERTISED_ADDRESS | localhost:7400
            SSL://:9092            | LOGRAFT_LISTENERS          | grpc://:1,raft://:2,http://:3
            """)
    void anAddressInLograftsFormDoesNotLeaveTheirBrokerOpen(String listeners, String variable, String value)
            throws Exception {
        String variables = "KAFKA_LISTENERS=" + listeners + "\n" + variable + "=" + value + "\n";

        for (String more : List.of("", "LOGRAFT_SECURITY_MODE=open", SECURE + AUTHORIZER)) {
            assertThatThrownBy(() -> read(variables + more))
                    .hasMessageStartingWith("listeners=" + listeners + " from the KAFKA_ variables cannot be kept")
                    .hasMessageContaining(variable);
        }
        LoadedBrokerConfig secure = read(variables + SECURE);
        assertThat(secure.config())
                .usingRecursiveComparison()
                .isEqualTo(read(variable + "=" + value + "\n" + SECURE).config());
        assertThat(secure.notes().getFirst()).contains(listeners, "is ignored", variable);
    }

    @Test
    void thePrincipalNamesTheServiceAndTheAdviceCoversTransactions() throws Exception {
        String variables = SECURE + """
    KAFKA_LISTENERS=SASL_PLAINTEXT://:9092
    KAFKA_SASL_KERBEROS_SERVICE_NAME=kafka
    KAFKA_LISTENER_NAME_SASL_PLAINTEXT_GSSAPI_SASL_JAAS_CONFIG=com.sun.security.auth.module.Krb5LoginModule required keyTab="/k" principal="broker/host@SHOP";
    """;

        assertThat(security(variables + AUTHORIZER).sasl().service()).isEqualTo("broker");
        assertThatThrownBy(() -> read(variables)).hasMessageContaining("--transactional-id '*'");
    }

    private static SecurityConfig security(String variables) throws ConfigException {
        return read(variables).config().security();
    }

    /** Of two lines for one variable, the last counts. */
    private static LoadedBrokerConfig read(String variables) throws ConfigException {
        Map<String, String> environment = new HashMap<>();
        variables.lines().map(line -> line.split("=", 2)).forEach(pair -> environment.put(pair[0], pair[1]));
        return ConfigLoader.read(Optional.empty(), environment, List.of());
    }
}
