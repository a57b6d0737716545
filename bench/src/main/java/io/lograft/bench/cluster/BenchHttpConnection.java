package io.lograft.bench.cluster;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * One HTTP connection to a broker, which stays open. The JDK's client would take more CPU time than the brokers, and
 * would hide a closed connection by repeating the request.
 */
public final class BenchHttpConnection implements Closeable {
    private final String host;
    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;

    /** A response with the status 200. The names of its headers are in lower case. */
    public record Response(Map<String, String> headers, String text) {}

    BenchHttpConnection(String host, int port) throws IOException {
        this.host = host + ":" + port;
        socket = new Socket(InetAddress.getByName(host), port);
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream(), 1 << 16);
        out = new BufferedOutputStream(socket.getOutputStream(), 1 << 17);
    }

    public Response get(String path) throws IOException {
        return call("GET " + path, "", new byte[0]);
    }

    public Response post(String path, String type, byte[] body) throws IOException {
        return call("POST " + path, "Content-Type: " + type + "\r\nContent-Length: " + body.length + "\r\n", body);
    }

    private Response call(String request, String moreHeaders, byte[] body) throws IOException {
        out.write((request + " HTTP/1.1\r\nHost: " + host + "\r\n" + moreHeaders + "\r\n")
                .getBytes(StandardCharsets.UTF_8));
        out.write(body);
        out.flush();
        String status = line();
        Map<String, String> headers = new HashMap<>();
        for (String header = line(); !header.isEmpty(); header = line()) {
            int colon = header.indexOf(':');
            headers.put(
                    header.substring(0, colon).toLowerCase(Locale.ROOT),
                    header.substring(colon + 1).strip());
        }
        String length = headers.get("content-length");
        String text = length == null ? chunks() : text(Integer.parseInt(length));
        if (!status.startsWith("HTTP/1.1 200")) {
            throw new IOException(request + ": " + status + " " + text);
        }
        return new Response(headers, text);
    }

    private String chunks() throws IOException {
        StringBuilder text = new StringBuilder();
        for (int size = 1; size > 0; line()) {
            size = Integer.parseInt(line(), 16);
            text.append(text(size));
        }
        return text.toString();
    }

    private String text(int size) throws IOException {
        byte[] bytes = new byte[size];
        new DataInputStream(in).readFully(bytes);
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException(host + " has closed the connection without a whole response");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
