package io.lograft.broker.kafka.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.metadata.command.Mirror;
import io.lograft.testing.LoadBalancedServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In the files of this test, a tilde ends a line. */
final class KafkaClientConfigParserTest {
    private static final Mirror.Source SOURCE = new Mirror.Source("127.0.0.1:1", "old.properties", "", "");
    private static final String SASL = "bootstrap.servers=127.0.0.1:1~security.protocol=SASL_PLAINTEXT~";

    private final List<String> logins = new CopyOnWriteArrayList<>();

    private static Map<String, String> parse(String lines) {
        return KafkaClientConfigParser.parse(SOURCE, lines.replace('~', '\n'));
    }

    private static MirrorSourceConnections open(String lines) {
        return new MirrorSourceConnections(new MirrorSourceClientConfig(SOURCE, parse(lines)));
    }

    /** What Kafka's client makes of the JAAS line. */
    private static Map<String, Object> login(String lines) {
        Password jaas = new Password(parse(lines).get(KafkaClientConfigParser.JAAS));
        return Map.copyOf(JaasContext.loadClientContext(Map.of(KafkaClientConfigParser.JAAS, jaas))
                .configurationEntries()
                .getFirst()
                .getOptions());
    }

    @Test
    void theFileOfAJavaClientGivesItsLogin() {
        String lines = SASL + "sasl.mechanism=plain \r~sasl.jaas.config=org.apache.kafka.common.security.plain."
                + "PlainLoginModule required \\~ username=\"ann\" password=\"a # b\";";

        assertThat(login(lines)).isEqualTo(Map.of("username", "ann", "password", "a # b"));
        open(lines).close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            sasl.username=a~sasl.password=hunter2 | sasl.password is a key of librdkafka. Write the file for Kafka's Java client, with sasl.jaas.config
            sasl.kerberos.keytab=hunter2 | is a key of librdkafka
            ssl.ca.location=hunter2 | with ssl.truststore.location
            ssl.key.location=hunter2 | with ssl.keystore.location
            source.sasl.jaas.config=hunter2 | Write the source's keys without a prefix
            consumer.ssl.keystore.location=hunter2 | but no ssl.keystore.location
            basic.auth.user.info="ann:hunter2" | basic.auth.user.info: it is in quotes
            sasl.mechanism="PLAIN" | sasl.mechanism: it is in quotes
            sasl.mechanism=PLAIN # hunter2 | sasl.mechanism: it has a comment
            sasl.mechanism=PLAIN~sasl.jaas.config='M required password="hunter2";' | sasl.jaas.config: it is in quotes
            sasl.jaas.config=a.PlainLoginModule required password="hunter2"; | it needs sasl.mechanism
            sasl.mechanism=SCRAM~sasl.jaas.config=a.ScramLoginModule required password="hunter2"; | it needs sasl.mechanism
            sasl.mechanism=PLAIN~sasl.pasword=hunter2 | SASL needs sasl.jaas.config
            sasl.mechanism=PLAIN~sasl.jaas.config=M required password=\u201chunter2\u201d; | typographic quotes
            sasl.mechanism=PLAIN~sasl.jaas.config=com.acme.OwnLoginModule required password="hunter2"; | com.acme.OwnLoginModule
            ssl.key.password=hunter2\\users | Write each backslash twice
            sasl.mechanism=AWS_MSK_IAM~sasl.client.callback.handler.class=software.amazon.msk.auth.iam.IAMClientCallbackHandler | Sign in with SCRAM
            """)
    void anUnusableConfigIsExplainedWithoutRevealingASecret(String lines, String reason) {
        assertThatThrownBy(() -> open(SASL + lines).close())
                .isInstanceOf(RequestFailedException.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining("hunter2")
                .hasNoCause();
    }

    @Test
    void aFileWithoutALoginMayLeaveItsAddressesEmpty() {
        assertThat(parse("bootstrap.servers=~security.protocol=ssl"))
                .containsEntry(KafkaClientConfigParser.PROTOCOL, "SSL");
    }

    @Test
    void noClusterGetsThePasswordOfAnother() {
        assertThatThrownBy(() -> parse("a.bootstrap.servers=127.0.0.1:1~b.bootstrap.servers=127.0.0.1:3"))
                .hasMessageContaining("it has a.bootstrap.servers, but no bootstrap.servers");
        assertThatThrownBy(() -> open("bootstrap.servers=127.0.0.1:2~security.protocol=SASL_SSL")
                        .close())
                .hasMessageContaining("in its bootstrap.servers");
    }

    @Test
    void aBrokerThatDoesNotAnswerIsExplainedByWhereItsAddressCameFrom() {
        try (MirrorSourceConnections connections = open("security_protocol=SSL")) {
            assertThat(connections.unreachable(new Node(-1, "127.0.0.1", 1), null))
                    .hasMessageEndingWith(
                            "need security.protocol, which old.properties does not have (security_protocol is not used)");
            assertThat(connections.unreachable(new Node(2, "kafka", 9092), null))
                    .hasMessageContaining("The source advertises this address for its broker 2")
                    .hasMessageNotContaining("SASL");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sasl.oauthbearer.client.credentials.client.id=ann~sasl.oauthbearer.client.credentials.client.secret=secret",
                "sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.secured.OAuthBearerLoginCallbackHandler"
                        + "~sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required clientId=\"ann\" clientSecret=\"secret\";"
            })
    void aTokenIsFetchedFromTheUrlOfTheFile(String lines) throws IOException {
        try (LoadBalancedServer issuer = LoadBalancedServer.start(this::issueToken)) {
            issuer.dropNext(".*");
            signInAt(issuer, lines);
        }

        assertThat(logins).containsOnly("Basic YW5uOnNlY3JldA==");
    }

    @Test
    void aRequestForATokenIsNotSentOnToAnotherHost() {
        try (LoadBalancedServer issuer = LoadBalancedServer.start(this::issueToken);
                LoadBalancedServer other = LoadBalancedServer.start(this::issueToken)) {
            issuer.redirect(".*", 307, other.url());

            assertThatThrownBy(() -> signInAt(
                            issuer,
                            "sasl.oauthbearer.client.credentials.client.id=ann~sasl.oauthbearer.client.credentials.client.secret=secret"
                                    + "~sasl.login.retry.backoff.ms=1~sasl.login.retry.backoff.max.ms=1"))
                    .hasMessageContaining("response code 307");
        }
        assertThat(logins).isEmpty();
    }

    private void signInAt(LoadBalancedServer issuer, String lines) throws IOException {
        open(SASL + "sasl.mechanism=OAUTHBEARER~" + lines + "~sasl.oauthbearer.token.endpoint.url=" + issuer.url()
                        + "/token")
                .close();
    }

    private void issueToken(HttpExchange exchange) throws IOException {
        try (exchange) {
            logins.add(exchange.getRequestHeaders().getFirst("Authorization"));
            String token = base64("{\"alg\":\"RS256\"}") + "."
                    + base64("{\"sub\":\"ann\",\"iat\":1,\"exp\":99999999999}") + ".c2ln";
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(("{\"access_token\":\"" + token + "\"}").getBytes(StandardCharsets.UTF_8));
        }
    }

    private static String base64(String text) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
