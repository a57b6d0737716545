package io.lograft.broker.app.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.access.login.PlaintextSaslConfig;
import io.lograft.broker.access.login.SaslMechanisms;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** SASL without TLS and Kerberos, from Lograft's own settings and from the file of a Kafka broker. */
final class SaslSettingsTest {
    private static final Map<String, String> SECURE = Map.of("LOGRAFT_SECURITY_DIR", "/no/security");
    private static final String LISTENERS =
            "listeners=grpc://localhost:1,raft://localhost:2,http://localhost:3,kafka://localhost:4,kafka://localhost:5";

    private static final String KAFKA = """
            node.id=1
            listeners=OUTSIDE://:9094,SASL_PLAINTEXT://:9092,CONTROLLER://:9093
            listener.security.protocol.map=OUTSIDE:SASL_SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT
            security.inter.broker.protocol=SASL_PLAINTEXT
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            sasl.enabled.mechanisms=SCRAM-SHA-512
            """;

    @TempDir
    Path directory;

    @Test
    void byDefaultThereIsNeither() throws Exception {
        SaslConfig sasl = own("security.dir=/no");
        assertThat(sasl.plaintext().listeners()).isEmpty();
        assertThat(sasl.keytab()).isEmpty();
        assertThat(sasl.overTls()).containsExactlyInAnyOrderElementsOf(SaslMechanisms.ALL);
    }

    @Test
    void aListenerGoesByItsNameOrItsPort() throws Exception {
        assertThat(own("security.dir=/no~kafka.listener.names=OUT,IN~sasl.plaintext.listeners=in")
                        .plaintext())
                .isEqualTo(new PlaintextSaslConfig(Set.of(1), Set.of("SCRAM-SHA-256", "SCRAM-SHA-512", "GSSAPI")));
        assertThat(own("security.dir=/no~sasl.plaintext.listeners=4~sasl.plaintext.mechanisms=plain")
                        .plaintext())
                .isEqualTo(new PlaintextSaslConfig(Set.of(0), Set.of("PLAIN")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sasl.plaintext.listeners=4                         | only with a security.dir
            sasl.kerberos.keytab=/no/keytab                    | only with a security.dir
            security.dir=/no~sasl.plaintext.listeners=INSIDE   | names or ports of the kafka:// listeners: 4, 5
            security.dir=/no~sasl.plaintext.mechanisms=SCRAM   | SCRAM is no mechanism
            security.dir=/no~sasl.tls.mechanisms=KERBEROS      | KERBEROS is no mechanism
            sasl.kerberos.principal.to.local.rules=RULE:^CN=x/ | Invalid rule
            """)
    void wrongSettingsAreRefused(String sets, String reason) {
        assertThatThrownBy(() -> own(sets)).hasMessageContaining(reason);
    }

    @Test
    void aKafkaFileAllowsWithoutTlsWhatItAllowedInKafka() throws Exception {
        LoadedBrokerConfig reading = file("", SECURE);
        assertThat(reading.config().security().sasl().plaintext())
                .isEqualTo(new PlaintextSaslConfig(Set.of(1), Set.of("SCRAM-SHA-512")));
        assertThat(reading.notes()).singleElement().asString().contains("public.crt");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ssl.enabled.protocols=TLSv1.2,TLSv1.3                   | SCRAM-SHA-512
            listener.name.outside.sasl.enabled.mechanisms=PLAIN     | PLAIN
            listeners=SASL_PLAINTEXT://:9092,CONTROLLER://:9093     | SCRAM-SHA-512
            """)
    void aKafkaFileAllowsOverTlsWhatItAllowedInKafka(String line, String mechanism) throws Exception {
        assertThat(file(line, SECURE).config().security().sasl().overTls()).containsExactly(mechanism);
    }

    @Test
    void listenersWithDifferentMechanismsNeedOneList() throws Exception {
        String lines = """
                listener.security.protocol.map=OUTSIDE:SASL_SSL,SASL_PLAINTEXT:SASL_SSL
                listener.name.sasl_plaintext.sasl.enabled.mechanisms=PLAIN
                """;

        assertThatThrownBy(() -> file(lines, SECURE))
                .hasMessageStartingWith("listener.name.sasl_plaintext.sasl.enabled.mechanisms=PLAIN from ")
                .hasMessageContaining("LOGRAFT_SASL_TLS_MECHANISMS");
        assertThat(file(lines + "sasl.tls.mechanisms=PLAIN", SECURE)
                        .config()
                        .security()
                        .sasl()
                        .overTls())
                .containsExactly("PLAIN");
    }

    @Test
    void clientsOfAnOpenListenerBetweenBrokersAreNotShutOutUnasked() throws Exception {
        String lines = "listeners=PLAINTEXT://:9091,SASL_PLAINTEXT://:9092\ninter.broker.listener.name=PLAINTEXT\n";

        assertThatThrownBy(() -> file(lines, SECURE))
                .hasMessageContainingAll("PLAINTEXT admits anonymous clients", "LOGRAFT_SECURITY_MODE");
        assertThat(file(lines + "security.mode=required", SECURE)
                        .config()
                        .security()
                        .sasl()
                        .plaintext()
                        .listeners())
                .containsExactly(1);
    }

    @Test
    void aControllersListenerThatIsNamedLikeAProtocolNeedsSecurity() throws Exception {
        String lines = """
                listeners=PLAINTEXT://:9092,SSL://:9093
                controller.listener.names=SSL
                authorizer.class.name=
                security.inter.broker.protocol=
                """;

        assertThatThrownBy(() -> file(lines, Map.of())).hasMessageContaining("lograft security init");
        assertThat(file(lines, SECURE).config().security().sasl().overTls()).hasSameSizeAs(SaslMechanisms.ALL);
    }

    @Test
    void delegationTokensAreRefusedWithoutShowingTheirKey() {
        assertThatThrownBy(() -> file("delegation.token.secret.key=s3cret", SECURE))
                .hasMessageStartingWith("delegation.token.secret.key from ")
                .hasMessageNotContaining("s3cret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/no/kafka.keytab", "FILE:/no/kafka.keytab", "file:///no/kafka.keytab"})
    void theKeytabAndTheServiceComeFromTheJaasEntry(String keytab) throws Exception {
        SaslConfig sasl =
                file("""
                        listener.name.sasl_plaintext.sasl.enabled.mechanisms=GSSAPI
                        listener.name.sasl_plaintext.sasl.kerberos.principal.to.local.rules=RULE:[1:$1]s/^/team-/
                        sasl.kerberos.principal.to.local.rules=DEFAULT
                        listener.name.sasl_plaintext.gssapi.sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule \\
                            required useKeyTab=true keyTab="%s" principal="log/host1@SHOP";
                        """.formatted(keytab), SECURE).config().security().sasl();
        assertThat(sasl.keytab()).contains(Path.of("/no/kafka.keytab"));
        assertThat(sasl.service()).isEqualTo("log");
        assertThat(sasl.names().userOf("alice@SHOP", "SHOP")).isEqualTo("team-alice");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256 | sasl.plaintext.mechanisms (LOGRAFT_SASL_PLAINTEXT_MECHANISMS) to PLAIN,SCRAM-SHA-256
            sasl.enabled.mechanisms=GSSAPI              | set sasl.kerberos.keytab
            sasl.enabled.mechanisms=AWS_MSK_IAM         | does not have AWS_MSK_IAM
            listener.name.outside.sasl.enabled.mechanisms=OAUTHBEARER | set sasl.oauthbearer.jwks.endpoint.url
            listeners=PLAINTEXT://:9091,SASL_PLAINTEXT://:9092 | every listener admits them, without TLS
            authorizer.class.name=org.apache.ranger.Authorizer | there are no plug-ins
            allow.everyone.if.no.acl.found=true         | lograft security grant
            principal.builder.class=com.shop.Names      | there are no plug-ins
            listener.name.outside.plain.sasl.server.callback.handler.class=com.shop.Ldap | there are no plug-ins
            listener.name.outside.ssl.client.auth=required | a password, token or ticket is enough
            listener.name.outside.ssl.cipher.suites=TLS_AES_256_GCM_SHA384 | set ssl.cipher.suites instead
            security.providers=com.shop.Fips            | there are no plug-ins
            ssl.engine.factory.class=com.shop.Engines   | there are no plug-ins
            sasl.oauthbearer.jwt.validator.class=com.shop.Scopes | there are no plug-ins
            """)
    void aLineThatWouldMeanSomethingElseIsRefusedWithItsCure(String line, String cure) {
        assertThatThrownBy(() -> file(line, SECURE))
                .hasMessageStartingWith(line + " from ")
                .hasMessageContaining(cure);
    }

    /** Either would start an open broker if its protocol were overlooked. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            listeners=             | PLAINTEXT:SASL_SSL
            listeners=HTTP://:9092 | HTTP:SASL_SSL
            """)
    void aListenerWithSaslNeedsSecurityWhateverItsName(String listeners, String protocols) {
        String lines = listeners + "\nlistener.security.protocol.map=" + protocols
                + "\nauthorizer.class.name=\nsecurity.inter.broker.protocol=";
        assertThatThrownBy(() -> file(lines, Map.of())).hasMessageContaining("lograft security init");
    }

    @Test
    void aLimitOnTheLifeOfATicketsConnectionIsRefused() throws Exception {
        String limit = "connections.max.reauth.ms=3600000";
        assertThatThrownBy(() -> file("sasl.enabled.mechanisms=GSSAPI\nsasl.kerberos.keytab=/no\n" + limit, SECURE))
                .hasMessageStartingWith(limit + " from ")
                .hasMessageContaining("lograft security block");
        assertThat(file(limit, SECURE).notes().toString()).contains("connections.max.reauth.ms");
    }

    @Test
    void superUsersWithoutTheAdministratorGetANote() throws Exception {
        assertThat(file("super.users=User:kafka", SECURE).notes().toString()).contains("lacks User:admin");
        assertThat(file("super.users=User:kafka; User:admin", SECURE).notes().toString())
                .doesNotContain("lacks User:admin");
    }

    @Test
    void allCuresAreNamedAtOnce() {
        assertThatThrownBy(() -> file("authorizer.class.name=", Map.of()))
                .hasMessageContainingAll(
                        "listeners=OUTSIDE://:9094,", "lograft security init", "authorizer.class.name (not set)");
    }

    @Test
    void theUsersOfAJaasEntryAreLeftToTheImportAndNotShown() throws Exception {
        LoadedBrokerConfig reading = file("""
                sasl.enabled.mechanisms=PLAIN
                sasl.plaintext.mechanisms=PLAIN
                listener.name.outside.plain.sasl.jaas.config=a.PlainLoginModule required user_alice="very # secret";
                """, SECURE);
        assertThat(reading.config().security().sasl().plaintext().mechanisms()).containsExactly("PLAIN");
        assertThat(reading.notes().toString())
                .contains("lograft security user import")
                .doesNotContain("very");
    }

    private static SaslConfig own(String sets) throws ConfigException {
        return ConfigLoader.load(Optional.empty(), Map.of(), List.of((LISTENERS + "~" + sets).split("~", -1)))
                .security()
                .sasl();
    }

    private LoadedBrokerConfig file(String more, Map<String, String> environment) throws Exception {
        Path file = Files.writeString(directory.resolve("server.properties"), KAFKA + more);
        return ConfigLoader.read(KafkaServerProperties.read(file, List.of(), LocalMachineProbe.real()), environment);
    }
}
