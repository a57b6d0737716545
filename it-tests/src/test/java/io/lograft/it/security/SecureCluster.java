package io.lograft.it.security;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandlers;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.lograft.access.AccessEntry;
import io.lograft.cli.security.CertificateAuthorityDirectory;
import io.lograft.cli.security.CredentialFiles;
import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.LograftOptions;
import io.lograft.client.tls.TlsFiles;
import io.lograft.client.transport.ClientChannelSecurity;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.testing.LoadBalancedServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.utils.Utils;

/** Brokers that require security, their administrator, and an issuer of tokens. */
public final class SecureCluster implements AutoCloseable {
    static final String PASSWORD = "pä55 \"word\", with: all=sorts\\";

    public final ClusterProcesses brokers;
    final Path root;
    final CertificateAuthorityDirectory files;
    public final Operator operator;

    private final ECKey tokenKey = new ECKeyGenerator(Curve.P_256).keyID("one").generate();
    private final LoadBalancedServer issuer =
            LoadBalancedServer.start(HttpHandlers.of(200, new Headers(), new JWKSet(tokenKey).toString()));
    private Lograft admin;

    public SecureCluster(Path root) throws IOException, JOSEException {
        this(root, 2);
    }

    /** With one broker or two. */
    public SecureCluster(Path root, int count) throws IOException, JOSEException {
        this.root = root;
        brokers = new ClusterProcesses(count).withKafka().withRegistry().withRest();
        files = new CertificateAuthorityDirectory(root.resolve("security"));
        operator = new Operator(brokers, files.root().toString());
    }

    public void start() throws IOException {
        operator.runs("security init");
        brokers.start(
                root,
                "security.dir=" + files.root(),
                "security.audit.file=/dev/stdout",
                "offsets.topic.num.partitions=1",
                "offsets.topic.replication.factor=" + brokers.ids().size(),
                "share.coordinator.state.topic.num.partitions=1",
                "logging.level=info,io.lograft=debug",
                "sasl.oauthbearer.jwks.endpoint.url=http://127.0.0.1:" + issuer.port() + "/keys",
                "ssl.principal.mapping.rules=RULE:^CN=mapped-(.*)$/$1/U,DEFAULT",
                "sasl.oauthbearer.expected.issuer=tests",
                "sasl.oauthbearer.groups.claim.name=groups",
                "sasl.oauthbearer.expected.audience=lograft");
        admin = connect(Credentials.of(files.root()));
    }

    /** Asks broker 1, which has applied a change when it answers. */
    public Lograft admin() {
        return admin;
    }

    public Lograft connect(Credentials credentials) {
        return Lograft.connect(LograftOptions.of(brokers.address(1)), credentials);
    }

    /** Returns once all brokers know. */
    public void put(AccessEntry... entries) {
        admin.admin().access().put(entries);
        settle();
    }

    void settle() {
        if (brokers.ids().size() == 1) {
            return;
        }
        long index = admin.admin().describeCluster().metadataIndex();
        try (Lograft second = Lograft.connect(LograftOptions.of(brokers.address(2)), Credentials.of(files.root()))) {
            Eventually.holds(
                    Operator.WAIT,
                    "broker 2 has caught up",
                    () -> second.admin().describeCluster().metadataIndex() >= index);
        }
    }

    /** The files of a new user with {@link #PASSWORD}, who may use the topic of their name and the groups that begin so. */
    public Path userWithTopic(String name) throws IOException {
        Path password = Files.writeString(root.resolve("password"), PASSWORD + "\r\n");
        operator.runs("security user add " + name + " --password-file " + password + " --out " + files.user(name));
        operator.runs("security grant " + name + " read,write topic:" + name + " --group " + name + "*");
        operator.runs("topic create " + name + " -r " + brokers.ids().size());
        settle();
        return files.user(name);
    }

    Path certified(String name) {
        Path out = root.resolve("certified-" + name);
        operator.runs("security user add " + name + " --certificate --out " + out);
        return out;
    }

    /** Files with which a client trusts the brokers, and is nobody. */
    public Path stranger() throws IOException {
        CredentialFiles holder = CredentialFiles.own(Files.createTempDirectory(root, "stranger"));
        holder.writeTrustedAuthorities(files.trusted());
        return holder.directory();
    }

    public String token(String user, Duration life, String... groups) throws JOSEException {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("one").build(),
                new JWTClaimsSet.Builder()
                        .subject(user)
                        .claim("groups", groups.length == 0 ? null : List.of(groups))
                        .issuer("tests")
                        .audience("lograft")
                        .expirationTime(Date.from(Instant.now().plus(life)))
                        .build());
        token.sign(new ECDSASigner(tokenKey));
        return token.serialize();
    }

    Map<String, Object> kafkaSettings(Path holder) throws IOException {
        return kafkaSettings(brokers, holder);
    }

    static Map<String, Object> kafkaSettings(ClusterProcesses brokers, Path holder) throws IOException {
        Map<String, Object> settings = new HashMap<>(Utils.propsToMap(
                Utils.loadProps(holder.resolve(CredentialFiles.KAFKA_SETTINGS).toString())));
        settings.put("bootstrap.servers", brokers.kafkaBootstrap());
        return settings;
    }

    /** The caller shuts it down. */
    static ManagedChannel channel(String address, Path holder) throws IOException {
        return NettyChannelBuilder.forTarget(address)
                .sslContext(ClientChannelSecurity.context(new TlsFiles(holder, any -> {})::content))
                .build();
    }

    /** Logs and audit lines of both. */
    static String basic(String user) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + PASSWORD).getBytes(StandardCharsets.UTF_8));
    }

    String said() {
        return brokers.said(1) + brokers.said(2);
    }

    void awaitSaid(String text) {
        Eventually.holds(Operator.WAIT, "a broker has said " + text, () -> said().contains(text));
    }

    @Override
    public void close() {
        try {
            Optional.ofNullable(admin).ifPresent(Lograft::close);
        } finally {
            issuer.close();
            brokers.end();
        }
    }
}
