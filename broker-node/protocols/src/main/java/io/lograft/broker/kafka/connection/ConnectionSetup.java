package io.lograft.broker.kafka.connection;

import io.lograft.broker.access.login.Mechanisms;
import io.lograft.broker.transport.BrokerTls;
import io.netty.channel.Channel;
import java.util.Optional;

/**
 * Builds the Netty pipeline of each new Kafka connection. All listeners share one memory pool for requests.
 * Thread-safe.
 */
public final class ConnectionSetup {
    /** The largest request, as in Kafka. */
    private static final int FRAME_BYTES_MAX = 100 << 20;

    private final FrameMemory memory;
    private final int frameBytesMax;
    private final Mechanisms mechanisms;
    private final Optional<BrokerTls> tls;

    public ConnectionSetup(long memoryBytes, Mechanisms mechanisms, Optional<BrokerTls> tls) {
        this.memory = new FrameMemory(memoryBytes);
        // That is an eighth of the heap.
        this.frameBytesMax = (int) Math.min(FRAME_BYTES_MAX, memoryBytes / 8 * 5);
        this.mechanisms = mechanisms;
        this.tls = tls;
    }

    /** Passes the requests of a new connection to the handler. The listeners are numbered from 0. */
    public void serve(Channel connection, int listener, RequestHandler handler) {
        SignIn signIn = new SignIn(mechanisms, listener, connection);
        FrameMemory.Frames frames = memory.open(signIn::tenant);
        FrameDecoder decoder = new FrameDecoder(
                frames, () -> signIn.isAwaited() ? signIn.messageBytesMax() : frameBytesMax, signIn::takesBareMessages);
        KafkaConnection calls = new KafkaConnection(handler, frames, decoder, listener, signIn);
        tls.ifPresent(
                keys -> connection.pipeline().addLast(keys.forKafka(), new SignInWatch(calls, keys.certificates())));
        connection.pipeline().addLast(decoder, calls);
    }
}
