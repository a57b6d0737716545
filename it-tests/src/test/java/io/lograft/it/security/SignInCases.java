package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.lograft.cli.security.CertificateIssuer;
import io.lograft.cli.security.CredentialFiles;
import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.LograftOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.client.tls.Certificates;
import io.lograft.client.tls.Pem;
import io.lograft.client.tls.TlsFiles;
import io.lograft.client.transport.ClientChannelSecurity;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.proto.v1.ListTopicsRequest;
import io.lograft.proto.v1.MetadataServiceGrpc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who is let in by which proof, and what the others are told. */
abstract class SignInCases {
    private final SecureCluster cluster = SecureClusterTest.cluster();

    @ParameterizedTest
    @CsvSource({
        "expired, -2, -1, false, expired at",
        "early, 1, 2, false, is not valid before",
        "foreign, -1, 1, true, is from a CA that is not trusted here"
    })
    void aBadCertificateIsRefusedWithItsCause(String name, int fromDay, int untilDay, boolean isForeign, String cause)
            throws Exception {
        CredentialFiles holder = CredentialFiles.own(cluster.stranger());
        Instant now = Instant.now();
        holder.writeKeyAndCertificate((isForeign ? CertificateIssuer.create() : cluster.files.issuer())
                .user(
                        name,
                        CertificateIssuer.newKeys(),
                        new CertificateIssuer.Validity(
                                now.plus(Duration.ofDays(fromDay)), now.plus(Duration.ofDays(untilDay)))));
        String complaint = "the certificate of CN=" + name + " " + cause;

        assertThat(cluster.operator
                        .tries("topic list --security " + holder.directory())
                        .err())
                .contains("UNAUTHENTICATED: " + complaint);
        try (KafkaWire wire = new KafkaWire(cluster.brokers.grpcPort(1) + 3, holder.directory())) {
            assertThat(wire.ask(ApiKeys.API_VERSIONS, (short) 0, Map.of())).isEmpty();
        }
        cluster.awaitSaid("\"protocol\":\"kafka\",\"reason\":\"" + complaint);
    }

    @Test
    void mappingRulesNameTheUsersOfAnotherAuthority() throws Exception {
        CertificateIssuer company = CertificateIssuer.create();
        CredentialFiles carol = CredentialFiles.own(cluster.stranger());
        carol.writeKeyAndCertificate(company.user(
                "mapped-carol", CertificateIssuer.newKeys(), CertificateIssuer.Validity.lasting(Duration.ofDays(1))));
        Path trusted = cluster.files.broker(1).resolve("clients-ca.crt");
        Files.writeString(
                trusted,
                Pem.block("CERTIFICATE", company.authority().certificate().getEncoded()));
        try {
            Eventually.holds(Operator.WAIT, "carol is known by her mapped name", () -> {
                try (Lograft client = cluster.connect(Credentials.of(carol.directory()))) {
                    return catchThrowable(() -> client.admin().describeTopic("any"))
                            .getMessage()
                            .contains("User:CAROL from");
                }
            });
        } finally {
            Files.delete(trusted);
        }
    }

    @Test
    void aClientRefusesABrokerOfAnotherAuthorityOrHost() throws Exception {
        CredentialFiles distrustful = CredentialFiles.own(cluster.stranger());
        distrustful.writeTrustedAuthorities(
                CertificateIssuer.create().authority().chain());
        LograftOptions hasty = LograftOptions.of(cluster.brokers.address(1)).withConnectTimeout(Duration.ZERO);
        try (Lograft client = Lograft.connect(hasty, Credentials.of(distrustful.directory()))) {
            assertThatThrownBy(client.admin()::listTopics)
                    .hasMessageContaining("CN=broker-1 is from a CA that is not trusted here");
        }
        ManagedChannel misled = NettyChannelBuilder.forTarget(cluster.brokers.address(1))
                .overrideAuthority("elsewhere")
                .sslContext(ClientChannelSecurity.context(new TlsFiles(cluster.files.root(), any -> {})::content))
                .build();
        try {
            assertThatThrownBy(() -> MetadataServiceGrpc.newBlockingStub(misled)
                            .listTopics(ListTopicsRequest.getDefaultInstance()))
                    .satisfies(failure -> assertThat(
                                    Certificates.complaint(failure).orElseThrow())
                            .contains("is for the hosts localhost, 127.0.0.1", "not for elsewhere"));
        } finally {
            misled.shutdownNow();
        }
    }

    @Test
    void theSdkSignsInByPasswordTokenAndCertificate() throws Exception {
        Path byToken = cluster.stranger();
        Files.writeString(byToken.resolve("token"), cluster.token("sdk", Duration.ofHours(1)) + "\n");
        long offset = 0;
        for (Path holder : List.of(cluster.userWithTopic("sdk"), byToken, cluster.certified("sdk"))) {
            try (Lograft client = cluster.connect(Credentials.of(holder))) {
                assertThat(client.producer()
                                .send(ProducerRecord.of("sdk", "x"))
                                .join()
                                .offset())
                        .isEqualTo(offset++);
            }
        }
        assertThat(cluster.operator.runs("consume sdk --group sdk --from-beginning --until-end --security " + byToken
                        + " -b " + cluster.brokers.kafkaAddress(2)))
                .isEqualTo("x\nx\nx\n");
        assertThat(cluster.operator
                        .tries("consume hidden --security " + byToken)
                        .err())
                .contains("User:sdk from 127.0.0.1 may not describe topic:hidden");
        try (Lograft client = cluster.connect(Credentials.of(cluster.stranger()).withPassword("sdk", "wrong"))) {
            assertThatThrownBy(() -> client.producer()
                            .send(ProducerRecord.of("sdk", "x"))
                            .join())
                    .hasMessageContaining("UNAUTHENTICATED")
                    .hasMessageContaining("password is wrong");
        }
    }

    @Test
    void aPasswordComesFromStandardInputAndIsInNoDump() throws Exception {
        Shell shell = Shell.asBuilt()
                .with("LOGRAFT_BOOTSTRAP", cluster.brokers.bootstrap())
                .with("LOGRAFT_SECURITY", cluster.files.root().toString());
        shell.run("piped secret\n", Operator.WAIT, "bin/lograft", "security", "user", "add", "piped")
                .orFail();
        cluster.operator.runs("security role add viewer piped");

        assertThat(curl("/metrics", "-u", "piped:piped secret"))
                .contains("lograft_denials_total")
                .endsWith("200");
        assertThat(cluster.operator.runs("security user list"))
                .containsPattern("piped +SCRAM-SHA-256,SCRAM-SHA-512 +viewer");
        assertThat(shell.run(
                                Operator.WAIT,
                                "bin/lograft",
                                "log",
                                "dump",
                                cluster.brokers.metadataDirectory(1).toString())
                        .out())
                .contains("password of User:piped")
                .doesNotContain("piped secret", "storedKey", "salt");
        cluster.operator.runs("security user remove piped");
        assertThat(curl("/metrics", "-u", "piped:piped secret")).endsWith("401");
    }

    @Test
    void httpKnowsTheSameUsersAndTheirHosts() throws Exception {
        String bearer = "Authorization: Bearer " + cluster.token("scraper", Duration.ofHours(1));
        cluster.operator.runs("security grant scraper describe cluster --host 127.0.0.7");
        Path admin = cluster.files.root();

        assertThat(curl("/readyz")).endsWith("200");
        assertThat(curl("/metrics")).endsWith("401");
        assertThat(curl("/api/topics")).endsWith("401");
        assertThat(curl("/metrics", "-H", bearer))
                .contains("from 127.0.0.1 may not describe cluster")
                .endsWith("403");
        assertThat(curl("/metrics", "-H", bearer, "--interface", "127.0.0.7")).endsWith("200");
        assertThat(curl("/api/events", "-H", bearer)).endsWith("403");
        assertThat(curl("/api/events", "-H", bearer, "--interface", "127.0.0.7"))
                .endsWith("200");
        assertThat(curl("/metrics", "--cert", admin + "/admin.crt", "--key", admin + "/admin.key"))
                .endsWith("200");
        assertThat(run(
                        "curl",
                        "-s",
                        "--noproxy",
                        "*",
                        "-H",
                        bearer,
                        "http://" + cluster.brokers.httpAddress(1) + "/metrics"))
                .contains("only over TLS");
        assertThat(cluster.operator.runs("security explain scraper describe cluster"))
                .startsWith("denied")
                .contains("is for another host than 127.0.0.1");
    }

    @Test
    void opensslVerifiesEveryPort() throws Exception {
        Path own = cluster.files.broker(2);
        for (int port = 0; port < 4; port++) {
            for (String version : List.of("-tls1_2", "-tls1_3")) {
                String line =
                        "openssl s_client -brief -verify_return_error -x509_strict -verify_ip 127.0.0.1 %s -CAfile %2$s/ca.crt -cert %2$s/tls.crt -key %2$s/tls.key -connect 127.0.0.1:%3$d %4$s 2>&1 >/dev/null"
                                .formatted(
                                        version, own, cluster.brokers.grpcPort(1) + port, port < 2 ? "-alpn h2" : "");
                assertThat(run("sh", "-c", line)).contains("Verification: OK", "broker-1");
            }
        }
    }

    /** The body, and the status behind it. */
    private String curl(String path, String... options) throws Exception {
        return run(Stream.concat(
                        Stream.of(
                                "curl",
                                "-sS",
                                "--noproxy",
                                "*",
                                "-w",
                                "%{http_code}",
                                "--cacert",
                                cluster.files.root() + "/ca.crt",
                                "https://" + cluster.brokers.httpAddress(1) + path),
                        Stream.of(options))
                .toArray(String[]::new));
    }

    private static String run(String... command) throws Exception {
        return Shell.inRoot().run(Operator.WAIT, command).orFail();
    }
}
