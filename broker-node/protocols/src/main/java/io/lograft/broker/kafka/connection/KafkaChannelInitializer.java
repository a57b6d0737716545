package io.lograft.broker.kafka.connection;

import io.lograft.broker.access.login.SaslMechanisms;
import io.lograft.broker.budget.HeapAccount;
import io.lograft.broker.transport.BrokerTls;
import io.netty.channel.Channel;
import java.util.Optional;

/**
 * Builds the Netty pipeline of each new Kafka connection. All listeners share one memory pool for requests.
 * Thread-safe.
 */
public final class KafkaChannelInitializer {
    /** The largest request, as in Kafka. */
    private static final int FRAME_BYTES_MAX = 100 << 20;

    private final KafkaRequestMemoryPool memory;
    private final int frameBytesMax;
    private final SaslMechanisms mechanisms;
    private final Optional<BrokerTls> tls;

    public KafkaChannelInitializer(
            long memoryBytes, HeapAccount heap, SaslMechanisms mechanisms, Optional<BrokerTls> tls) {
        this.memory = new KafkaRequestMemoryPool(memoryBytes, heap);
        // That is an eighth of the heap.
        this.frameBytesMax = (int) Math.min(FRAME_BYTES_MAX, memoryBytes / 8 * 5);
        this.mechanisms = mechanisms;
        this.tls = tls;
    }

    /** Passes the requests of a new connection to the handler. The listeners are numbered from 0. */
    public void serve(Channel connection, int listener, KafkaRequestHandler handler) {
        KafkaAuthenticator authenticator = new KafkaAuthenticator(mechanisms, listener, connection);
        KafkaRequestMemoryPool.Frames frames =
                memory.open(authenticator::tenant, authenticator.requests().unserved());
        KafkaFrameDecoder decoder = new KafkaFrameDecoder(
                frames,
                () -> authenticator.needsAuthentication() ? authenticator.messageBytesMax() : frameBytesMax,
                authenticator::expectsRawSasl);
        KafkaConnection calls = new KafkaConnection(handler, frames, decoder, listener, authenticator);
        tls.ifPresent(keys -> connection
                .pipeline()
                .addLast(keys.forKafka(), new KafkaCredentialMonitor(calls, keys.certificateAuth())));
        connection.pipeline().addLast(decoder, calls);
    }
}
