package io.lograft.suite;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.function.IntSupplier;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.utils.Utils;

/** Carries plaintext connections to a port of this machine over TLS, as stunnel does. */
final class TlsTunnel implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final ServerSocket listener = new ServerSocket(0, 0, LOOPBACK);
    private final SSLContext tls;
    private final IntSupplier targetPort;

    /** The target's port is asked for at each connection, as it need not be known yet. */
    TlsTunnel(SSLContext tls, IntSupplier targetPort) throws IOException {
        this.tls = tls;
        this.targetPort = targetPort;
        Thread.ofPlatform().daemon().start(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                Thread.ofPlatform().daemon().start(() -> carry(client));
            }
        } catch (IOException closed) {
            close();
        }
    }

    private void carry(Socket client) {
        try {
            Socket broker = tls.getSocketFactory().createSocket(LOOPBACK, targetPort.getAsInt());
            client.setTcpNoDelay(true);
            broker.setTcpNoDelay(true);
            Thread.ofPlatform().daemon().start(() -> copy(broker, client));
            copy(client, broker);
        } catch (IOException brokerIsDown) {
            Utils.closeQuietly(client, "client");
        }
    }

    /** The end of one direction ends both, which is all that either side learns of a failure. */
    private static void copy(Socket from, Socket to) {
        try (from;
                to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException broken) {
            // Both sockets are closed, so the client connects again.
        }
    }

    @Override
    public void close() {
        Utils.closeQuietly(listener, "tunnel");
    }
}
