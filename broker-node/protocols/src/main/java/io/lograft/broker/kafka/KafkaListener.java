package io.lograft.broker.kafka;

import io.lograft.broker.transport.ConnectionAdmission;
import io.lograft.broker.transport.GrpcTransport;
import io.lograft.broker.transport.TcpListener;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Listens on one TCP port for clients of the Kafka protocol. It is opened once and closed once. */
public final class KafkaListener implements AutoCloseable {
    private static final WriteBufferWaterMark UNSENT_BYTES = new WriteBufferWaterMark(256 << 10, 1 << 20);

    private final TcpListener port;

    /**
     * Opens the port.
     *
     * @param transport provides the network threads and the connection limits
     * @param number the index of the listener, from 0
     * @param detectors creates, for each connection, the handler that redirects clients of another protocol
     */
    public KafkaListener(
            GrpcTransport transport,
            InetSocketAddress address,
            int number,
            KafkaRequestDispatcher service,
            Supplier<ChannelHandler> detectors)
            throws IOException {
        ConnectionAdmission admission = transport.admission();
        ServerBootstrap bootstrap = transport
                .plainServer()
                .handler(admission.acceptThrottle())
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, UNSENT_BYTES);
        port = new TcpListener(bootstrap, address, connection -> {
            connection.pipeline().addLast(idleHandler(admission.config().idleMax()), detectors.get());
            service.serve(connection, number);
            admission.acceptKafka(connection);
        });
    }

    /** Returns a handler that signals when a connection has been idle for this long. Zero or less disables it. */
    static ChannelHandler idleHandler(Duration idleMax) {
        return new IdleStateHandler(0, 0, idleMax.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Refuses new connections, and keeps serving the open ones. */
    public void stopAccepting() {
        port.stopAccepting();
    }

    /** Ends the open connections, so that their clients refresh their metadata. */
    public void disconnectAll() {
        port.disconnectAll();
    }

    @Override
    public void close() {
        port.close();
    }
}
