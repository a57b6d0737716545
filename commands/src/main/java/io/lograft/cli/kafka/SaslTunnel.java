package io.lograft.cli.kafka;

import io.lograft.cli.CliFailure;
import io.lograft.client.Credentials;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Tunnels the CLI's gRPC connections through a Kafka listener, after authenticating there with SASL. The gRPC port
 * itself accepts neither Kerberos nor authentication without TLS.
 *
 * <p>The local end is a Unix domain socket in a directory that only this user can open, so that other users of the
 * machine cannot use the credentials.
 *
 * <p>Giving the command a token instead of a tunnel would create a secret that outlives the connection, and would send
 * it without TLS.
 */
final class SaslTunnel implements AutoCloseable {
    private final SaslDialer dialer;
    private final List<String> listeners;
    private final PrintStream err;
    private final Path socketPath;
    private final ServerSocketChannel server;
    private volatile String lastFailure = "";

    /**
     * Starts listening on the local socket.
     *
     * @param dialer is closed with the tunnel
     * @param listeners each connection goes to the first of them that responds
     */
    SaslTunnel(SaslDialer dialer, List<String> listeners, PrintStream err) {
        this.dialer = dialer;
        this.listeners = listeners;
        this.err = err;
        try {
            socketPath = Files.createTempDirectory("lograft-").resolve("socket");
            // Clean up even if Ctrl-C ends the command.
            socketPath.getParent().toFile().deleteOnExit();
            socketPath.toFile().deleteOnExit();
            server = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socketPath));
        } catch (IOException failed) {
            dialer.close();
            throw new CliFailure("STORAGE_ERROR", "this sign-in needs a socket in java.io.tmpdir: " + failed);
        }
        start(this::accept);
    }

    Credentials credentials() {
        return Credentials.ofTunnel(socketPath);
    }

    private static void start(Runnable work) {
        Thread.ofPlatform().daemon().name("tunnel").start(work);
    }

    private void accept() {
        try {
            while (true) {
                SocketChannel client = server.accept();
                start(() -> forward(client));
            }
        } catch (IOException ended) {
            report(ended);
        }
    }

    private void forward(SocketChannel client) {
        try (client;
                Socket broker = dial()) {
            InputStream responses = broker.getInputStream();
            start(() -> copy(responses, Channels.newOutputStream(client)));
            copy(Channels.newInputStream(client), broker.getOutputStream());
        } catch (IOException failed) {
            report(failed);
        }
    }

    private Socket dial() throws IOException {
        for (String listener : listeners.subList(0, listeners.size() - 1)) {
            try {
                return dialer.open(listener);
            } catch (IOException failed) {
                report(failed);
            }
        }
        return dialer.open(listeners.getLast());
    }

    /** The end of either direction closes both sockets. */
    private static void copy(InputStream from, OutputStream to) {
        try (from;
                to) {
            from.transferTo(to);
        } catch (IOException ended) {
            // The SDK sees that its connection has ended, and reports that or connects again.
        }
    }

    /** Prints a failure unless it repeats the last one. The SDK only sees a closed connection, and keeps retrying. */
    private void report(IOException failure) {
        String text = String.valueOf(failure.getMessage());
        if (server.isOpen() && !text.equals(lastFailure)) {
            lastFailure = text;
            err.println("note: " + text);
        }
    }

    @Override
    public void close() {
        try (dialer) {
            server.close();
            Files.deleteIfExists(socketPath);
            Files.deleteIfExists(socketPath.getParent());
        } catch (IOException failed) {
            err.println("note: " + socketPath + " cannot be removed: " + failed.getMessage());
        }
    }
}
