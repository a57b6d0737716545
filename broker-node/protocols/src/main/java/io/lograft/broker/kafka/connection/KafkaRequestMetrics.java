package io.lograft.broker.kafka.connection;

import io.lograft.broker.usage.ClientSoftware;
import io.lograft.broker.usage.RequestMeters;
import io.netty.buffer.ByteBuf;
import java.util.List;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Records the request metrics of one Kafka connection, by API and by client. Owned by: the connection's network loop.
 */
final class KafkaRequestMetrics {
    private final KafkaAuthenticator authenticator;

    KafkaRequestMetrics(KafkaAuthenticator authenticator) {
        this.authenticator = authenticator;
    }

    void arrived(KafkaRequestContext call) {
        if (call.<ApiMessage>request() instanceof ApiVersionsRequestData hello
                && !authenticator.meters().knowsSoftware()) {
            authenticator
                    .meters()
                    .setSoftware(ClientSoftware.of(hello.clientSoftwareName(), hello.clientSoftwareVersion()));
        }
        kind(call).arrived();
        // A version of ApiVersions that is too new has no readable client id. The client repeats the request.
        if (call.isParsed()) {
            authenticator.meter(call.clientId()).received(Integer.BYTES + call.frameBytes());
        }
    }

    /** Counts the bytes of a response. Call before the buffers are written, which drains them. */
    void sent(KafkaRequestContext call, List<ByteBuf> response) {
        if (call.isParsed()) {
            int bytes = 0;
            for (int i = 0; i < response.size(); i++) {
                bytes += response.get(i).readableBytes();
            }
            authenticator.meter(call.clientId()).sent(bytes);
        }
    }

    void ended(KafkaRequestContext call) {
        RequestMeters.Kind kind = kind(call);
        kind.took(System.nanoTime() - call.arrivedNs());
        short error = call.response() == null ? 0 : ResponseErrorCodeFinder.first(call.response());
        if (error == 0) {
            kind.served();
            return;
        }
        kind.failed(Errors.forCode(error).name());
        if (isFaultOfFront(call.api(), Errors.forCode(error))) {
            kind.unserved(Errors.forCode(error).name());
        }
    }

    /** Partitions and coordinators track the requests that reach them, and know better whose fault an error is. */
    private static boolean isFaultOfFront(ApiKeys api, Errors error) {
        return switch (api) {
            case FIND_COORDINATOR, INIT_PRODUCER_ID, OFFSET_FETCH ->
                error == Errors.COORDINATOR_NOT_AVAILABLE
                        || error == Errors.COORDINATOR_LOAD_IN_PROGRESS
                        || error == Errors.UNKNOWN_SERVER_ERROR;
            case FETCH, SHARE_FETCH, LIST_OFFSETS -> false;
            default -> error == Errors.UNKNOWN_SERVER_ERROR;
        };
    }

    private RequestMeters.Kind kind(KafkaRequestContext call) {
        return authenticator.requests().ofKafka(call.api().id, call.api().name);
    }
}
