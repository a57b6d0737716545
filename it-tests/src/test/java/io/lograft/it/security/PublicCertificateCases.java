package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.security.CertificateIssuer;
import io.lograft.cli.security.CredentialFiles;
import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.tls.PublicFiles;
import io.lograft.client.tls.TlsFiles;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A second certificate for clients, which appears while the broker runs. */
abstract class PublicCertificateCases {
    private final SecureCluster cluster = SecureClusterTest.cluster();
    private final Path directory = cluster.files.broker(1);
    private CertificateIssuer publicAuthority;

    @AfterEach
    void removeIt() throws Exception {
        Files.deleteIfExists(directory.resolve(PublicFiles.CERTIFICATE));
        Files.deleteIfExists(directory.resolve(PublicFiles.KEY));
        cluster.awaitSaid("the public certificate was removed");
    }

    @Test
    void clientsAreShownItForItsHostsAndTheSdkKeepsTheBrokersOwn() throws Exception {
        publicAuthority = CertificateIssuer.create();
        TlsFiles.Own pair = publicAuthority.broker(
                9,
                List.of("*.example.com", "localhost"),
                CertificateIssuer.newKeys(),
                CertificateIssuer.Validity.lasting(Duration.ofDays(90)));
        new CredentialFiles(directory, "public").writeKeyAndCertificate(pair);
        cluster.awaitSaid("a new public certificate is in use");
        String grpc = cluster.brokers.address(1);

        for (String address : List.of(grpc, cluster.brokers.kafkaAddress(1), cluster.brokers.httpAddress(1))) {
            assertThat(shown(address, "log.example.com")).as(address).isEqualTo(pair.certificate());
            assertThat(shown(address, "log.internal")).as(address).isNotEqualTo(pair.certificate());
            assertThat(shown(address, "localhost").equals(pair.certificate()))
                    .as(address)
                    .isEqualTo(!address.equals(grpc));
        }
        try (Lograft client = cluster.connect(Credentials.of(cluster.files.root()))) {
            assertThat(client.admin().describeCluster().brokers()).hasSize(2);
        }
    }

    /** Connects to loopback, and only says in the handshake that it has dialled this host. */
    private Certificate shown(String address, String host) throws Exception {
        KeyStore both = KafkaWire.store(new TlsFiles(directory, any -> {}).content());
        both.setCertificateEntry("public", publicAuthority.authority().certificate());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(both);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        try (SSLSocket socket =
                (SSLSocket) context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setServerNames(List.of(new SNIHostName(host)));
            parameters.setApplicationProtocols(new String[] {"h2", "http/1.1"});
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            return socket.getSession().getPeerCertificates()[0];
        }
    }
}
