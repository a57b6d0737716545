package io.lograft.it.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.security.CertificateAuthorityDirectory;
import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.LograftOptions;
import io.lograft.client.tls.Pem;
import io.lograft.client.tls.SecretFile;
import io.lograft.client.tls.TlsFiles;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Prometheus;
import io.lograft.it.schema.RegistryCalls;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A user of a secure cluster, as each kind of client signs in.
 *
 * @param files the user's directory, which for the administrator is that of {@code lograft security init}
 */
public record SecureUser(ClusterProcesses brokers, Path files) {
    /** Has the administrator add a user with a password and without ACLs. */
    public SecureUser addUser(String name) {
        Path own = new CertificateAuthorityDirectory(files).user(name);
        operator().runs("security user add " + name + " --generate --out", own.toString());
        return new SecureUser(brokers, own);
    }

    public Operator operator() {
        return new Operator(brokers, files.toString());
    }

    /** The first requests to brokers that have just started take long on a busy machine. */
    public Lograft connect() {
        return Lograft.connect(
                LograftOptions.of(brokers.bootstrap())
                        .withRequestTimeout(Duration.ofMinutes(1))
                        .withConnectTimeout(Duration.ofMinutes(1)),
                Credentials.of(files));
    }

    public Map<String, Object> kafkaSettings() throws IOException {
        return SecureCluster.kafkaSettings(brokers, files);
    }

    /** A client that trusts the brokers. The caller closes it. */
    public HttpClient https() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        store.setCertificateEntry(
                "authority",
                Pem.certificates(files.resolve(TlsFiles.AUTHORITIES)).getFirst());
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return HttpClient.newBuilder().sslContext(context).build();
    }

    /** Calls to one of a broker's HTTP ports, for a user with a password. */
    public RegistryCalls calls(HttpClient https, String address) throws IOException {
        String pair = SecretFile.read(files.resolve(SecretFile.USER)) + ":"
                + SecretFile.read(files.resolve(SecretFile.PASSWORD));
        String authorization = "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8));
        return new RegistryCalls(https, "https://" + address, Optional.of(authorization));
    }

    /** The sum of a metric over the remaining brokers, for a user with a password. */
    public long metricSum(String name) throws IOException, GeneralSecurityException {
        long sum = 0;
        try (HttpClient https = https()) {
            for (int id : brokers.remainingIds()) {
                RegistryCalls.Reply page = calls(https, brokers.httpAddress(id)).read("/metrics");
                assertThat(page.status()).as(page.body()).isEqualTo(200);
                sum += (long) Prometheus.value(page.body(), name);
            }
        }
        return sum;
    }
}
