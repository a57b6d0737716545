package io.lograft.broker.kafka.connection;

import io.lograft.broker.access.Caller;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.kafka.mapping.KafkaProtocolConstants;
import io.lograft.broker.service.ProduceBatchDispatcher;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * One parsed Kafka request, with its caller and connection. Its handler sets the response exactly once, from any
 * thread.
 */
public final class KafkaRequestContext {
    /** The later versions of AddPartitionsToTxn are those that Kafka's brokers send to each other. */
    private static final short LAST_ADD_PARTITIONS_VERSION_OF_CLIENTS = 3;

    private static final int VERSION_AT = 2;
    private static final int CORRELATION_ID_AT = 4;

    private final ApiKeys api;
    private final short version;
    private final int correlationId;
    private final String clientId;
    private final ApiMessage request;
    private final int frameBytes;
    private final Connection connection;
    private final AtomicBoolean isAnswered = new AtomicBoolean();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private final CompletableFuture<Void> blockingOthers = new CompletableFuture<>();
    private final long arrivedNs = System.nanoTime();
    private volatile boolean isReady;
    private ApiMessage response;
    private Caller caller;
    private Consumer<ApiMessage> amendments = message -> {};

    /** A call's view of its connection. */
    public interface Connection {
        /** Number of the listener that the client connected to, from 0. */
        int listener();

        /** Rises with each connection that the broker accepts, from 1. */
        long number();

        /** Returns the client's address, for display. */
        String clientHost();

        /** Returns false once no response can reach the client. Requests that have already arrived are still served. */
        boolean isOpen();

        /** Completes after the connection has ended, and its last requests have begun. */
        CompletableFuture<Void> ended();

        /** Returns the authentication state. Network loop only. */
        KafkaAuthenticator authenticator();

        /** Returns the intake for this client's batches, and creates it on first use. Network loop only. */
        ProduceBatchDispatcher produceIntake(Supplier<ProduceBatchDispatcher> first);

        /** Returns the loop for this client's fetches, and chooses it on first use. Network loop only. */
        EventLoop fetchLoop(Supplier<EventLoop> first);

        /** Returns the connection's fetch session. Only the fetch that is being served may use it. */
        IncrementalFetchSession fetchSession();

        /** Returns for how long the client has taken no byte of the responses that wait for it. Any thread. */
        long unreadMs();

        /** Ends the connection at once, and drops the responses that wait for the client. Any thread. */
        void drop();

        /** Ends the connection, as a call has failed for a reason that is not the client's. Any thread. */
        void fail(Throwable cause);

        /** Ends the connection, which the client is to notice. Any thread. */
        void end(String why);

        /** Signals that a response is ready to be written. Any thread. */
        void ready();
    }

    private KafkaRequestContext(
            ApiKeys api, short version, RequestHeaderData header, ApiMessage request, int frameBytes, Connection from) {
        this.api = api;
        this.version = version;
        this.correlationId = header.correlationId();
        this.clientId = header.clientId() == null ? "" : header.clientId();
        this.request = request;
        this.frameBytes = frameBytes;
        this.connection = from;
    }

    /**
     * Parses a request. An unknown version of ApiVersions is left without a body, because the response lists the
     * versions to use. Throws {@link UnreadableRequestException} if no response is possible.
     */
    public static KafkaRequestContext read(ByteBuffer frame, Connection connection) {
        int frameBytes = frame.remaining();
        short key = frame.getShort(frame.position());
        short version = frame.getShort(frame.position() + VERSION_AT);
        if (!ApiKeys.hasId(key)) {
            throw new UnreadableRequestException("a request of an unknown kind, " + key);
        }
        ApiKeys api = ApiKeys.forId(key);
        if (version < api.oldestVersion() || version > highestVersion(api)) {
            if (api == ApiKeys.API_VERSIONS) {
                RequestHeaderData header =
                        new RequestHeaderData().setCorrelationId(frame.getInt(frame.position() + CORRELATION_ID_AT));
                return new KafkaRequestContext(api, version, header, null, frameBytes, connection);
            }
            throw new UnreadableRequestException("a request " + api.name + " of version " + version + "; known are "
                    + api.oldestVersion() + " to " + highestVersion(api));
        }
        try {
            BoundedKafkaRequestReader fields = new BoundedKafkaRequestReader(frame);
            RequestHeaderData header = new RequestHeaderData(fields, api.requestHeaderVersion(version));
            ApiMessage request = api.messageType.newRequest();
            request.read(fields, version);
            return new KafkaRequestContext(api, version, header, request, frameBytes, connection);
        } catch (UnreadableRequestException tooLarge) {
            throw tooLarge;
        } catch (RuntimeException malformed) {
            // The generated classes throw whatever their reads of the buffer do.
            throw new UnreadableRequestException(
                    "a malformed request " + api.name + " of version " + version + ": " + malformed.getMessage(),
                    malformed);
        }
    }

    /** Returns the highest version of a request that is served, which is also the highest that is announced. */
    public static short highestVersion(ApiKeys api) {
        return api == ApiKeys.ADD_PARTITIONS_TO_TXN ? LAST_ADD_PARTITIONS_VERSION_OF_CLIENTS : api.latestVersion(false);
    }

    public ApiKeys api() {
        return api;
    }

    public short version() {
        return version;
    }

    int correlationId() {
        return correlationId;
    }

    /** A name that the client gave itself, empty for none. */
    public String clientId() {
        return clientId;
    }

    /** The request; its class is that of the kind of call. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Each handler knows what it serves.
    public <T extends ApiMessage> T request() {
        return (T) request;
    }

    /** Returns true if this request would change a transaction. */
    boolean isTransactional() {
        return switch (api) {
            case ADD_PARTITIONS_TO_TXN, ADD_OFFSETS_TO_TXN, TXN_OFFSET_COMMIT, END_TXN -> true;
            case INIT_PRODUCER_ID -> ((InitProducerIdRequestData) request).transactionalId() != null;
            case PRODUCE ->
                !KafkaProtocolConstants.orEmpty(((ProduceRequestData) request).transactionalId())
                        .isEmpty();
            default -> false;
        };
    }

    public boolean isParsed() {
        return request != null;
    }

    public int frameBytes() {
        return frameBytes;
    }

    long arrivedNs() {
        return arrivedNs;
    }

    public Connection connection() {
        return connection;
    }

    /**
     * Returns a future that completes when the response is sent or the connection has ended. Each request has its own,
     * because a future retains its callbacks and a connection may last for months.
     */
    public CompletableFuture<Void> finished() {
        return finished;
    }

    /** Returns a future that completes when this fetch blocks a request of another type. */
    public CompletableFuture<Void> blockingOthers() {
        return blockingOthers;
    }

    /**
     * Returns the user that was authenticated when the request began to be processed. The first call must be on the
     * network loop.
     */
    public Caller caller() {
        if (caller == null) {
            caller = connection.authenticator().caller(clientId, api.name);
        }
        return caller;
    }

    /** Registers a change to apply to the response, if any, before it is written. Call before the request is served. */
    @SuppressWarnings("unchecked") // Each rule knows what it is for.
    public <R extends ApiMessage> void amend(Consumer<R> change) {
        amendments = amendments.andThen(message -> change.accept((R) message));
    }

    /** Sets the response. Any thread. */
    public void respond(ApiMessage message) {
        if (!isAnswered.compareAndSet(false, true)) {
            throw new IllegalStateException(api.name + " is answered twice");
        }
        response = message;
        isReady = true;
        connection.ready();
    }

    /** Sets the response when the future completes, or fails the connection. Any thread. */
    public void respondWith(CompletableFuture<? extends ApiMessage> future) {
        future.whenComplete((message, failure) -> {
            if (failure == null) {
                respond(message);
            } else {
                connection.fail(failure);
            }
        });
    }

    /** Combines the results of several parts, once all are there. */
    public static <T, A> CompletableFuture<A> all(List<CompletableFuture<T>> parts, Function<List<T>, A> response) {
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
                .thenApply(done -> response.apply(
                        parts.stream().map(CompletableFuture::join).collect(Collectors.toCollection(ArrayList::new))));
    }

    /** Completes the request without a response, because the client expects none. Any thread. */
    public void end() {
        respond(null);
    }

    boolean isReady() {
        return isReady;
    }

    /** Returns the response, or null if the request gets none. */
    public ApiMessage response() {
        return response;
    }

    /** Applies the amendments and returns the response. Call once, on the network loop. */
    ApiMessage amendedResponse() {
        amendments.accept(response);
        return response;
    }
}
