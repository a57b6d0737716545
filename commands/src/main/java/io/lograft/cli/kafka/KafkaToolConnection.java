package io.lograft.cli.kafka;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.DefaultHostResolver;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NetworkClientUtils;
import org.apache.kafka.clients.NodeApiVersions;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * A Kafka-protocol connection from a CLI tool to one broker, for raw ApiVersions and Metadata requests, which Kafka's
 * admin client does not offer. Unlike that client, it fails at once if the broker is down. Not thread-safe.
 */
final class KafkaToolConnection implements KafkaProbeRoute.Connection, AutoCloseable {
    private static final int TIMEOUT_MS = 15_000;

    private final Node node;
    private final Metrics metrics = new Metrics();
    private final ApiVersions versions = new ApiVersions();
    private final NetworkClient client;

    /** Connects on first use. */
    KafkaToolConnection(String host, int port, Map<String, Object> settings) {
        node = new Node(-1, host, port);
        // This client has its one node already, so it must not look for bootstrap servers.
        Map<String, Object> own = new HashMap<>(settings);
        own.remove(CommonClientConfigs.BOOTSTRAP_RESOLVE_TIMEOUT_MS_CONFIG);
        AdminClientConfig config = new AdminClientConfig(own);
        client = ClientUtils.createNetworkClient(
                config,
                List.of(),
                config.getString(AdminClientConfig.CLIENT_ID_CONFIG),
                metrics,
                "tool",
                new LogContext(),
                versions,
                Time.SYSTEM,
                1,
                TIMEOUT_MS,
                null,
                new ManualMetadataUpdater(List.of(node)),
                new DefaultHostResolver(),
                null,
                null);
    }

    /** The requests that the broker serves. */
    NodeApiVersions versions() throws IOException {
        connect();
        return versions.get(node.idString());
    }

    /**
     * Requests metadata as a producer does, so the broker auto-creates these topics if its settings and the ACLs allow
     * it.
     */
    MetadataResponse metadata(List<String> topics) throws IOException {
        return (MetadataResponse) send(new MetadataRequest.Builder(topics, true));
    }

    /** Sends a request, and waits for its response. */
    @Override
    public AbstractResponse send(AbstractRequest.Builder<?> request) throws IOException {
        connect();
        return NetworkClientUtils.sendAndReceive(
                        client,
                        client.newClientRequest(node.idString(), request, Time.SYSTEM.milliseconds(), true),
                        Time.SYSTEM)
                .responseBody();
    }

    private void connect() throws IOException {
        if (!NetworkClientUtils.awaitReady(client, node, Time.SYSTEM, TIMEOUT_MS)) {
            throw new IOException("no answer within " + TIMEOUT_MS / 1_000 + " s");
        }
    }

    @Override
    public void close() {
        client.close();
        metrics.close();
    }
}
