package io.lograft.broker.kafka.source;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.model.AddressText;
import java.net.HttpURLConnection;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Sends Kafka requests to the brokers of a mirror's source cluster, over one connection each. Requests have a timeout
 * and are not retried. Not thread-safe.
 */
final class MirrorSourceConnections implements AutoCloseable {
    /** A server of another protocol can appear to announce a gigabyte-sized response, which must not be allocated. */
    private static final int RESPONSE_BYTES_MAX = 64 << 20;

    private static final int REQUEST_TIMEOUT_MS = 30_000;
    private static final long CONNECT_MS = 10_000;
    private static final long BACKOFF_MS = 100;
    private static final long BACKOFF_MS_MAX = 2_000;
    private static final long IDLE_MS = 300_000;
    private static final int IN_FLIGHT_MAX = 5;

    private record PendingRequest(
            Node node,
            AbstractRequest.Builder<?> request,
            long deadlineMs,
            CompletableFuture<AbstractResponse> future) {}

    private final MirrorSourceClientConfig properties;
    private final Metrics metrics;
    private final ApiVersions versions = new ApiVersions();
    private final NetworkClient client;
    private final Queue<PendingRequest> waiting = new ArrayDeque<>();
    private final Map<Long, CompletableFuture<AbstractResponse>> open = new HashMap<>();
    private long lastCall;
    private boolean isClosed;

    MirrorSourceConnections(MirrorSourceClientConfig properties) {
        this.properties = properties;
        LogContext log = new LogContext();
        ChannelBuilder channels;
        try {
            AdminClientConfig config = new AdminClientConfig(properties.forClient());
            allowTokenSources(config);
            // Kafka's client would send its request for a token, with any assertion, on to the host of a redirect.
            // It has no setting against that. The broker's own HTTP clients do not depend on this default.
            HttpURLConnection.setFollowRedirects(false);
            channels = ClientUtils.createChannelBuilder(config, Time.SYSTEM, log);
        } catch (KafkaException | IllegalArgumentException | SecurityException | NoClassDefFoundError wrong) {
            throw properties.unusable(wrong);
        }
        metrics = new Metrics();
        client = new NetworkClient(
                new Selector(
                        RESPONSE_BYTES_MAX, IDLE_MS, metrics, Time.SYSTEM, "mirror", Map.of(), false, channels, log),
                new ManualMetadataUpdater(),
                properties.clientId(),
                IN_FLIGHT_MAX,
                BACKOFF_MS,
                BACKOFF_MS_MAX,
                Selectable.USE_DEFAULT_BUFFER_SIZE,
                Selectable.USE_DEFAULT_BUFFER_SIZE,
                REQUEST_TIMEOUT_MS,
                CONNECT_MS,
                CONNECT_MS,
                Time.SYSTEM,
                true,
                versions,
                log,
                MetadataRecoveryStrategy.NONE,
                BootstrapConfiguration.DISABLED,
                /* metadataClusterCheckEnable= */ false);
    }

    /**
     * Adds the OAuth URL and files to the allow-lists in the system properties. Kafka's client requires that because
     * its settings may be untrusted, but a mirror's come from a file that the broker's operator provides.
     */
    private static void allowTokenSources(AdminClientConfig config) {
        allow("urls", config.getString(KafkaClientConfigParser.TOKEN_URL));
        for (String file : List.of("file", "private.key.file", "template.file")) {
            allow("files", config.getString("sasl.oauthbearer.assertion." + file));
        }
    }

    private static void allow(String kind, String place) {
        if (place != null) {
            System.getProperties()
                    .merge(
                            "org.apache.kafka.sasl.oauthbearer.allowed." + kind,
                            place,
                            (listed, added) ->
                                    List.of(listed.toString().split(",")).contains(place)
                                            ? listed
                                            : listed + "," + place);
        }
    }

    <R> CompletableFuture<R> sendRequest(Node node, AbstractRequest.Builder<?> request, Class<R> type) {
        if (isClosed) {
            return CompletableFuture.failedFuture(closed());
        }
        CompletableFuture<AbstractResponse> future = new CompletableFuture<>();
        long call = ++lastCall;
        open.put(call, future);
        waiting.add(new PendingRequest(node, request, Time.SYSTEM.milliseconds() + REQUEST_TIMEOUT_MS, future));
        return future.whenComplete((response, failure) -> forget(call)).thenApply(type::cast);
    }

    private void forget(long call) {
        open.keySet().remove(call);
    }

    /** Returns whether a broker has already announced support for this request version. */
    boolean supports(Node node, ApiKeys request, int version) {
        return Optional.ofNullable(versions.get(node.idString()))
                .map(known -> known.apiVersion(request))
                .filter(range -> range.maxVersion() >= version)
                .isPresent();
    }

    void poll(long waitMs) {
        long nowMs = Time.SYSTEM.milliseconds();
        int openBefore = open.size();
        try {
            for (int left = waiting.size(); left > 0; left--) {
                send(waiting.remove(), nowMs);
            }
            client.poll(open.size() < openBefore ? 0 : waitMs, nowMs);
        } catch (RuntimeException garbled) {
            // The parsers throw plain runtime exceptions, which do not identify the response.
            RequestFailedException failure = MirrorFailures.ofSource(
                    "the source does not answer in Kafka's protocol: " + properties.describe(garbled));
            List.copyOf(open.values()).forEach(future -> future.completeExceptionally(failure));
        }
    }

    private void send(PendingRequest call, long nowMs) {
        Node node = call.node();
        if (call.future().isDone()) {
            return;
        }
        if (client.ready(node, nowMs)) {
            client.send(
                    client.newClientRequest(
                            node.idString(),
                            call.request(),
                            nowMs,
                            true,
                            REQUEST_TIMEOUT_MS,
                            response -> onResponse(call, response)),
                    nowMs);
        } else if (client.throttleDelayMs(node, nowMs) > 0) {
            // The time that a quota imposes is no sign of a broker that cannot be reached.
            waiting.add(new PendingRequest(node, call.request(), nowMs + REQUEST_TIMEOUT_MS, call.future()));
        } else if (client.connectionFailed(node) || nowMs > call.deadlineMs()) {
            call.future().completeExceptionally(unreachable(node, client.authenticationException(node)));
        } else {
            waiting.add(call);
        }
    }

    private void onResponse(PendingRequest call, ClientResponse response) {
        if (response.hasResponse()) {
            call.future().complete(response.responseBody());
        } else if (response.versionMismatch() != null) {
            call.future()
                    .completeExceptionally(MirrorFailures.ofSource(address(call.node()) + " is too old for "
                            + call.request().apiKey().name + ", or does not offer it, and a mirror needs it: "
                            + response.versionMismatch().getMessage()));
        } else {
            call.future().completeExceptionally(unreachable(call.node(), response.authenticationException()));
        }
    }

    RequestFailedException unreachable(Node node, AuthenticationException refusal) {
        if (refusal != null) {
            return MirrorFailures.ofSource(
                    "signing in at " + address(node) + " failed: " + properties.whyRefused(refusal));
        }
        String advice = node.id() < 0
                ? "It must speak Kafka's protocol, and " + properties.adviceOnProtocol()
                : "The source advertises this address for its broker " + node.id()
                        + ". If that broker runs, check its advertised.listeners";
        return MirrorFailures.ofSource(address(node) + " cannot be reached, or has closed the connection. " + advice);
    }

    private static String address(Node node) {
        return AddressText.of(TopicNameAndConfigValidator.abbreviate(node.host()), node.port());
    }

    private static RequestFailedException closed() {
        return MirrorFailures.ofSource("the connection to the source was closed");
    }

    void wakeUp() {
        client.wakeup();
    }

    @Override
    public void close() {
        isClosed = true;
        client.close();
        metrics.close();
        List.copyOf(open.values()).forEach(future -> future.completeExceptionally(closed()));
    }
}
