package io.lograft.cli.kafka;

import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.FileErrorMessages;
import io.lograft.cli.RootCommand;
import io.lograft.cli.security.CredentialFiles;
import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.model.FutureErrors;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.utils.Utils;

/**
 * Lazily creates the SDK and Kafka clients for one run of a Kafka-compatible tool. The bootstrap address may be a Kafka
 * listener, which serves both protocols, or a gRPC port, through which the Kafka listener is discovered. Not
 * thread-safe, unless a method says so.
 */
public final class KafkaToolClients implements AutoCloseable {
    private static final String PROTOCOL = "security.protocol";

    private final KafkaToolCommandLine line;
    private final Map<String, String> environment;
    private final PrintStream err;
    private Credentials credentials;
    private SaslTunnel tunnel;
    private Lograft lograft;
    private Admin admin;
    private boolean isSearched;
    /** The Kafka listener, or null if none has been found. */
    private FoundListener listener;

    /** A Kafka listener's address, and its Metadata response. */
    private record FoundListener(String address, MetadataResponse cluster) {}

    KafkaToolClients(KafkaToolCommandLine line, Map<String, String> environment, PrintStream err) {
        this.err = err;
        this.line = line;
        this.environment = environment;
    }

    /** Returns the credentials from the client settings, or from the environment if those name no security protocol. */
    Credentials credentials() {
        if (credentials == null) {
            credentials = switch (protocol()) {
                case "" -> directory().map(Credentials::of).orElseGet(Credentials::none);
                case "PLAINTEXT" -> Credentials.none();
                case "SSL" -> KafkaCredentialsTranslator.ofTls(line.settings());
                case "SASL_SSL" ->
                    KafkaCredentialsTranslator.isKerberos(line.settings())
                            ? throughTunnel()
                            : KafkaCredentialsTranslator.ofSasl(line.settings());
                default -> throughTunnel();
            };
            String clientId = line.settings().getOrDefault("client.id", "").strip();
            credentials = clientId.matches("[ -~]+") ? credentials.withClientId(clientId) : credentials;
        }
        return credentials;
    }

    /**
     * Opens a SASL tunnel. Kafka's client authenticates first, because it reports why authentication fails, and
     * discovers the other brokers for failover.
     */
    private Credentials throughTunnel() {
        KafkaCredentialsTranslator.checkSasl(line.settings());
        FoundListener found = first(bootstrapAddresses(), Optional.empty())
                .orElseThrow(() -> new CliFailure(
                        "UNAVAILABLE",
                        "Kerberos and SASL_PLAINTEXT need a listener for Kafka's clients (port 9092 by default), and none"
                                + " answers at --bootstrap-server " + String.join(",", bootstrapAddresses())));
        Stream<String> others =
                found.cluster().brokers().stream().map(broker -> Utils.formatAddress(broker.host(), broker.port()));
        List<String> listeners =
                Stream.concat(Stream.of(found.address()), others).distinct().toList();
        tunnel = new SaslTunnel(KafkaCredentialsTranslator.dialer(line.settings()), listeners, err);
        return tunnel.credentials();
    }

    private List<String> bootstrapAddresses() {
        return List.of(line.bootstrap().orElse("").split("\\s*,\\s*", -1));
    }

    private String protocol() {
        String protocol = line.settings().getOrDefault(PROTOCOL, "").strip().toUpperCase(Locale.ROOT);
        if (!protocol.matches("|PLAINTEXT|SSL|SASL_PLAINTEXT|SASL_SSL")) {
            throw new KafkaToolUsageException(
                    PROTOCOL + " is " + protocol + "; brokers speak PLAINTEXT, SSL, SASL_PLAINTEXT and SASL_SSL");
        }
        return protocol;
    }

    private Optional<Path> directory() {
        return Optional.ofNullable(environment.get(Credentials.VARIABLE))
                .filter(name -> !name.isBlank())
                .map(Path::of);
    }

    /** The SDK. Thread-safe. */
    synchronized Lograft lograft() {
        if (lograft == null) {
            lograft = CliContext.connect(
                    line.bootstrap().orElseGet(() -> RootCommand.defaultBootstrap(environment)), credentials());
        }
        return lograft;
    }

    /** Kafka's admin client. Thread-safe. */
    public synchronized Admin admin() {
        if (admin == null) {
            Map<String, Object> settings = kafkaSettings();
            settings.put("bootstrap.servers", listener().address());
            admin = Admin.create(settings);
        }
        return admin;
    }

    /** Creates Kafka's share consumer. These settings override the user's. The caller closes it. */
    public ShareConsumer<byte[], byte[]> shareConsumer(Map<String, String> own) {
        Map<String, Object> settings = kafkaSettings();
        settings.put("bootstrap.servers", listener().address());
        settings.putAll(own);
        return new KafkaShareConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /** The standard error, for notices that scripts must not take for output. */
    public PrintStream err() {
        return err;
    }

    /** The cluster, as a Kafka client sees it. */
    MetadataResponse cluster() {
        return listener().cluster();
    }

    /** A connection to the listener that was found; the caller closes it. */
    KafkaToolConnection port() {
        return port(listener().address());
    }

    /** A connection to this listener; the caller closes it. */
    KafkaToolConnection port(String host, int port) {
        return new KafkaToolConnection(host, port, kafkaSettings());
    }

    private KafkaToolConnection port(String address) {
        return port(Utils.getHost(address), Utils.getPort(address));
    }

    /**
     * Returns whether Kafka's protocol can be used. If the cluster has no Kafka listener, or the credentials do not
     * work there, only gRPC can.
     */
    boolean hasKafkaPort() {
        try {
            return search();
        } catch (CliFailure | AuthenticationException onlyForGrpc) {
            // A directory with a token has no settings for Kafka's client. If gRPC fails too, it names the cause.
            return false;
        }
    }

    private boolean search() {
        if (!isSearched) {
            isSearched = true;
            listener = first(bootstrapAddresses(), Optional.empty())
                    .or(() -> first(
                            lograft().admin().kafkaAddresses(),
                            Optional.of(lograft().admin().describeCluster().clusterId())))
                    .orElse(null);
        }
        return listener != null;
    }

    private FoundListener listener() {
        if (!search()) {
            throw new CliFailure(
                    "UNAVAILABLE",
                    line.tool() + " needs a listener for Kafka's clients, and none of this cluster answers; name one"
                            + " by --bootstrap-server (port 9092 by default)");
        }
        return listener;
    }

    /**
     * Returns the first address that responds. It checks the cluster id, because an advertised address such as
     * localhost may lead to another cluster.
     */
    private Optional<FoundListener> first(List<String> addresses, Optional<String> clusterId) {
        return addresses.stream()
                .filter(address -> address.matches(".*:[0-9]{1,5}") && Utils.getHost(address) != null)
                .flatMap(address -> probe(address).stream())
                .filter(found -> clusterId.isEmpty()
                        || clusterId.get().equals(found.cluster().clusterId()))
                .findFirst();
    }

    private Optional<FoundListener> probe(String address) {
        try (KafkaToolConnection port = port(address)) {
            return Optional.of(new FoundListener(address, port.metadata(List.of())));
        } catch (IOException noKafkaPort) {
            // If no other address responds either, the SDK is tried, and its failure names the cause.
            return Optional.empty();
        }
    }

    private Map<String, Object> kafkaSettings() {
        Map<String, Object> settings = new HashMap<>(line.settings());
        settings.remove("bootstrap.servers");
        if (protocol().isEmpty() && directory().isPresent()) {
            try {
                String text = CredentialFiles.in(directory().get()).kafkaSettings();
                settings.putAll(KafkaToolPropertiesParser.ofText(text, CredentialFiles.KAFKA_SETTINGS));
            } catch (IOException e) {
                throw new CliFailure("INVALID_CONFIG", FileErrorMessages.text(e));
            }
        }
        return settings;
    }

    /** Waits for a result of Kafka's admin client, and rethrows its KafkaException. */
    public static <T> T await(KafkaFuture<T> future) {
        try {
            return future.toCompletionStage().toCompletableFuture().join();
        } catch (CompletionException e) {
            throw FutureErrors.unwrap(e) instanceof KafkaException failure ? failure : e;
        }
    }

    /** Closes the clients. The credentials can still be used. */
    synchronized void disconnect() {
        if (admin != null) {
            admin.close(Duration.ZERO);
            admin = null;
        }
        if (lograft != null) {
            lograft.close();
            lograft = null;
        }
    }

    @Override
    public void close() {
        disconnect();
        if (tunnel != null) {
            tunnel.close();
        }
    }
}
