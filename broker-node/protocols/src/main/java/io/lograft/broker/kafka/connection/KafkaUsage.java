package io.lograft.broker.kafka.connection;

import io.lograft.broker.usage.ClientSoftware;
import io.lograft.broker.usage.RequestMeters;
import io.netty.buffer.ByteBuf;
import java.util.List;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Records the request metrics of one Kafka connection, by API and by client. Owned by: the connection's network loop.
 */
final class KafkaUsage {
    private final SignIn signIn;

    KafkaUsage(SignIn signIn) {
        this.signIn = signIn;
    }

    void arrived(Call call) {
        if (call.<ApiMessage>request() instanceof ApiVersionsRequestData hello
                && !signIn.meters().knowsSoftware()) {
            signIn.meters().uses(ClientSoftware.of(hello.clientSoftwareName(), hello.clientSoftwareVersion()));
        }
        kind(call).arrived();
        // A version of ApiVersions that is too new has no readable client id. The client repeats the request.
        if (call.isUnderstood()) {
            signIn.meter(call.clientId()).received(Integer.BYTES + call.frameBytes());
        }
    }

    /** Counts the bytes of a response. Call before the buffers are written, which drains them. */
    void sent(Call call, List<ByteBuf> answer) {
        if (call.isUnderstood()) {
            int bytes = 0;
            for (int i = 0; i < answer.size(); i++) {
                bytes += answer.get(i).readableBytes();
            }
            signIn.meter(call.clientId()).sent(bytes);
        }
    }

    void ended(Call call) {
        RequestMeters.Kind kind = kind(call);
        kind.took(System.nanoTime() - call.arrivedNs());
        short error = call.answer() == null ? 0 : AnswerErrors.first(call.answer());
        if (error != 0) {
            kind.failed(Errors.forCode(error).name());
        }
    }

    private RequestMeters.Kind kind(Call call) {
        return signIn.requests().ofKafka(call.api().id, call.api().name);
    }
}
