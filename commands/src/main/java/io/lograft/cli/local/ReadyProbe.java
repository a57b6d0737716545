package io.lograft.cli.local;

import io.lograft.broker.http.StartupWaitReason;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/**
 * Probes the HTTP readiness endpoint of a broker on this machine. It uses a plain socket, which loads few classes.
 *
 * <p>A connection to an unused port in the ephemeral range can get that same port as its source, and so connect to
 * itself. The probe treats that as refused, and releases the port so that the broker can bind it.
 */
public final class ReadyProbe {
    /** A broker's response to the readiness probe: one human-readable line, and the reasons why it is still waiting. */
    public record Readiness(String text, Set<StartupWaitReason> waits) {}

    static final Readiness NO_RESPONSE = new Readiness("its HTTP port does not answer", Set.of());

    private static final int TIMEOUT_MS = 1000;
    private static final int STATUS_LINE_BYTES = 12; // "HTTP/1.1 200"
    private static final int RESPONSE_BYTES_MAX = 4096;

    private ReadyProbe() {}

    /**
     * Returns whether the broker at this local HTTP port reports that it is ready. Any other response, or none, gives
     * false.
     */
    public static boolean isReady(int httpPort) {
        return isReady(loopback(httpPort));
    }

    /** Returns whether the broker at this HTTP address reports that it is ready. */
    public static boolean isReady(InetSocketAddress http) {
        try {
            return request(http, STATUS_LINE_BYTES).endsWith(" 200");
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the broker's readiness message, or the reason why there is none. */
    public static Readiness state(InetSocketAddress http) {
        try {
            String response = request(http, RESPONSE_BYTES_MAX);
            int body = Math.max(0, response.indexOf("\r\n\r\n"));
            String text = response.substring(body).strip().lines().findFirst().orElse("its HTTP port gives no reason");
            return new Readiness(text, waitsIn(response.substring(0, body)));
        } catch (IOException e) {
            return NO_RESPONSE;
        }
    }

    private static Set<StartupWaitReason> waitsIn(String headers) {
        return headers.lines()
                .map(line -> line.split(":", 2))
                .filter(header -> header.length == 2 && header[0].equalsIgnoreCase(StartupWaitReason.HEADER))
                .findFirst()
                .map(header -> StartupWaitReason.ofHeader(header[1]))
                .orElse(Set.of());
    }

    private static String request(InetSocketAddress http, int bytesMax) throws IOException {
        try (Socket socket = connect(http)) {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.getOutputStream()
                    .write("GET /readyz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
                            .getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readNBytes(bytesMax), StandardCharsets.UTF_8);
        }
    }

    /** Returns whether a process accepts connections at this loopback port. */
    static boolean isTaken(int port) {
        return isTaken(loopback(port));
    }

    /** Returns whether a process accepts connections at this address. */
    public static boolean isTaken(InetSocketAddress address) {
        try (Socket socket = connect(address)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private static Socket connect(InetSocketAddress address) throws IOException {
        Socket socket = new Socket();
        try {
            // The remains of this connection must not block a later listener with the same option.
            socket.setReuseAddress(true);
            socket.connect(address, TIMEOUT_MS);
            if (isSelfConnected(socket)) {
                socket.setSoLinger(true, 0); // Ends it without a trace.
                throw new ConnectException("nothing is listening at " + address);
            }
            return socket;
        } catch (IOException failed) {
            socket.close();
            throw failed;
        }
    }

    private static boolean isSelfConnected(Socket socket) {
        return socket.getLocalSocketAddress().equals(socket.getRemoteSocketAddress());
    }
}
