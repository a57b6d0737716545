package io.lograft.client;

import io.lograft.client.core.ServerAddress;
import io.lograft.client.transport.ClientRpcSender.Reply;
import io.lograft.client.transport.ProbeCallSender;
import io.lograft.client.transport.Session;
import io.lograft.model.AddressText;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.proto.v1.BrokerDescription;
import io.lograft.proto.v1.ClusterProbeServiceGrpc;
import io.lograft.proto.v1.DescribeClusterRequest;
import io.lograft.proto.v1.DescribeClusterResponse;
import io.lograft.proto.v1.DescribeRestListenerRequest;
import io.lograft.proto.v1.DescribeRestListenerResponse;
import io.lograft.proto.v1.HoldProbeTopicRequest;
import io.lograft.proto.v1.HoldProbeTopicResponse;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.wire.CallTarget;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A temporary topic with one partition for each broker that may lead, and the routes to it through each broker. It is
 * the basis of {@code lograft cluster health --probe}.
 *
 * <pre>{@code
 * try (ClusterProbe probe = cluster.admin().openProbe()) {
 *     ClusterProbe.Route route = probe.connect(2).simpleApi();
 *     byte[] echo = route.read(0, route.write(0, value));
 * }
 * }</pre>
 *
 * <p>The brokers delete the topic when this is closed, when the connection ends, and after 15 minutes at the latest.
 * Thread-safe. All methods block, and throw {@link LograftException}.
 */
public final class ClusterProbe implements AutoCloseable {
    /** How long a route waits for an answer. A broker that cannot forward a record names the cause after 30 seconds. */
    public static final Duration TIMEOUT = Duration.ofSeconds(35);

    /** One way to write and read the partitions of the probe's topic. It does not retry. */
    public interface Route {
        /** Writes a record without a producer id of this client, and returns its offset once it is committed. */
        long write(int partition, byte[] value);

        /** Returns the value of the record at this offset. */
        byte[] read(int partition, long offset);
    }

    /**
     * A broker that has answered at an address that this client is told.
     *
     * @param isExternal true if the address is that for clients outside the brokers' network
     * @param restAddress where the broker serves plain HTTP within the brokers' network, if it does
     * @param nativeApi the route of the SDKs, on which this broker relays the calls for other leaders
     * @param simpleApi the route on which this broker forwards records to the leader
     * @param registryAddress where the broker serves the schema registry within the brokers' network, if it does
     */
    public record Entry(
            String address,
            boolean isExternal,
            Optional<String> restAddress,
            Route nativeApi,
            Route simpleApi,
            Optional<String> registryAddress) {}

    /** A live broker that is not only a controller, with the address of each of its listeners for Kafka's clients. */
    public record Broker(int id, List<String> kafkaAddresses) {}

    private final ProbeCallSender calls;
    private final DescribeClusterResponse cluster;
    private final ProbeCallSender.OpenCall<HoldProbeTopicRequest, HoldProbeTopicResponse> hold;
    private final HoldProbeTopicResponse topic;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private ClusterProbe(
            ProbeCallSender calls,
            DescribeClusterResponse cluster,
            ProbeCallSender.OpenCall<HoldProbeTopicRequest, HoldProbeTopicResponse> hold,
            HoldProbeTopicResponse topic) {
        this.calls = calls;
        this.cluster = cluster;
        this.hold = hold;
        this.topic = topic;
    }

    static ClusterProbe open(Session session, AdminCalls admin) {
        DescribeClusterResponse cluster = admin.callAndWait(
                MetadataServiceGrpc.getDescribeClusterMethod(), DescribeClusterRequest.getDefaultInstance());
        new BlockingOffsetLookup(session, TIMEOUT.toMillis()).awaitFirstView();
        ProbeCallSender calls = new ProbeCallSender(session);
        Failure failure = new Failure(ErrorCode.UNAVAILABLE, "the client is closed");
        for (ServerAddress address : calls.candidates()) {
            ProbeCallSender.OpenCall<HoldProbeTopicRequest, HoldProbeTopicResponse> hold = calls.open(
                    new ProbeCallSender.Path(address, CallTarget.ANY_BROKER, CallTarget.ANY_BROKER),
                    ClusterProbeServiceGrpc.getHoldProbeTopicMethod(),
                    HoldProbeTopicRequest.getDefaultInstance(),
                    any -> true);
            Reply<HoldProbeTopicResponse> reply = hold.response(TIMEOUT.toMillis());
            if (reply.failure() == null) {
                return new ClusterProbe(calls, cluster, hold, reply.response());
            }
            hold.cancel();
            failure = reply.failure();
            if (failure.code() != ErrorCode.UNAVAILABLE && failure.code() != ErrorCode.BUSY) {
                break;
            }
        }
        throw new LograftException(failure);
    }

    public String clusterId() {
        return cluster.getClusterId();
    }

    public String topic() {
        return topic.getTopic();
    }

    /** Returns the id of each partition's leader, in the order of the partitions. */
    public List<Integer> leaders() {
        return List.copyOf(topic.getLeadersList());
    }

    /** Returns the brokers that serve clients. A drained one does, although it leads nothing. */
    public List<Broker> brokers() {
        return cluster.getBrokersList().stream()
                .filter(broker -> !broker.getFenced() && !broker.getControllerOnly())
                .map(ClusterProbe::broker)
                .toList();
    }

    private static Broker broker(BrokerDescription broker) {
        return new Broker(broker.getEndpoint().getBrokerId(), List.copyOf(broker.getKafkaAddressesList()));
    }

    /** Connects to a broker as the SDK does: at its external address if that applies and works, else at its advertised one. */
    public Entry connect(int brokerId) {
        List<ServerAddress> addresses = calls.toldAddresses(brokerId);
        Failure failure = null;
        for (ServerAddress address : addresses) {
            ProbeCallSender.Path path = new ProbeCallSender.Path(address, brokerId, brokerId);
            Reply<DescribeRestListenerResponse> reply = calls.exchange(
                    path,
                    ClusterProbeServiceGrpc.getDescribeRestListenerMethod(),
                    DescribeRestListenerRequest.getDefaultInstance(),
                    any -> true,
                    TIMEOUT.toMillis());
            if (reply.failure() == null) {
                ServerAddress advertised = addresses.getLast();
                DescribeRestListenerResponse listeners = reply.response();
                return new Entry(
                        address.toString(),
                        !address.equals(advertised),
                        address(listeners.getHost(), listeners.getPort(), advertised),
                        new NativeApiProbeRoute(calls, path, topic),
                        new SimpleApiProbeRoute(calls, path, topic.getTopic()),
                        address(listeners.getRegistryHost(), listeners.getRegistryPort(), advertised));
            }
            Failure atAddress = reply.failure().withPrefix(address + ": ");
            failure = failure == null ? atAddress : failure.withSuffix("; " + atAddress.message());
        }
        throw failure == null
                ? new LograftException(ErrorCode.UNKNOWN_BROKER, "no broker has registered as " + brokerId)
                : new LograftException(failure);
    }

    private static Optional<String> address(String host, int port, ServerAddress advertised) {
        return port == 0
                ? Optional.empty()
                : Optional.of(AddressText.of(host.isEmpty() ? advertised.host() : host, port));
    }

    /**
     * Returns once the topic is deleted. Throws if the topic was lost before, or is not deleted yet; the brokers then
     * delete it by themselves.
     */
    @Override
    public void close() {
        Failure failure = isClosed.getAndSet(true) ? null : hold.finish(TIMEOUT.toMillis());
        if (failure != null) {
            throw new LograftException(failure);
        }
    }

    /** Returns the response, or throws its failure. */
    static <R> R responseOf(Reply<R> reply) {
        if (reply.failure() != null) {
            throw new LograftException(reply.failure());
        }
        return reply.response();
    }

    /** Returns the failure of a route whose answer to a read lacks the record. */
    public static LograftException missingRecord(long offset) {
        return new LograftException(
                ErrorCode.OFFSET_NOT_AVAILABLE, "the answer lacks the committed record at offset " + offset);
    }
}
