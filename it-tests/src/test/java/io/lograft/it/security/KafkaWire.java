package io.lograft.it.security;

import io.lograft.client.tls.LiveKeys;
import io.lograft.client.tls.TlsFiles;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** A connection that sends Kafka's requests in any version, made from their schemas. */
final class KafkaWire implements AutoCloseable {
    private final Socket socket;

    /** Plaintext for a holder of null. */
    KafkaWire(int port, Path holder) throws IOException, GeneralSecurityException {
        this((holder == null ? SocketFactory.getDefault() : tls(holder).getSocketFactory())
                .createSocket(InetAddress.getLoopbackAddress(), port));
    }

    KafkaWire(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
    }

    static SSLContext tls(Path holder) throws IOException, GeneralSecurityException {
        TlsFiles files = new TlsFiles(holder, any -> {});
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store(files.content()));
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {new LiveKeys(files::content)}, trust.getTrustManagers(), null);
        return context;
    }

    /** With the authority. */
    static KeyStore store(TlsFiles.Content content) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry(
                "authority", content.authorities().certificates().getFirst());
        return store;
    }

    /**
     * Sends a request with one item in each list; the answer is empty where the broker ends the connection.
     *
     * @param fields values by the names of fields; "none" is null or an empty list, and "*" is for all other texts;
     *     records are hexadecimal
     */
    Optional<ApiMessage> ask(ApiKeys api, short version, Map<String, String> fields) throws IOException {
        try {
            socket.getOutputStream().write(frame(api, version, fields));
            DataInputStream in = new DataInputStream(socket.getInputStream());
            ByteBufferAccessor answer = new ByteBufferAccessor(ByteBuffer.wrap(in.readNBytes(in.readInt())));
            new ResponseHeaderData().read(answer, api.responseHeaderVersion(version));
            ApiMessage response = api.messageType.newResponse();
            response.read(answer, version);
            return Optional.of(response);
        } catch (EOFException | SocketException | SSLException ended) {
            return Optional.empty();
        }
    }

    /** Sends a request as {@link #ask} does, and reads only the size of its answer. */
    int askAndStall(ApiKeys api, short version, Map<String, String> fields) throws IOException {
        socket.getOutputStream().write(frame(api, version, fields));
        return new DataInputStream(socket.getInputStream()).readInt();
    }

    /** Sends only the size of a request. */
    void announce(int bytes) throws IOException {
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES).putInt(bytes).array());
    }

    /** Sends all of a request but its last byte, as far as the broker reads it. */
    void sendAlmost(int bytes) throws IOException {
        announce(bytes);
        socket.getOutputStream().write(new byte[bytes - 1]);
    }

    /** Closes the connection at once, also while another thread is blocked in writing to it. */
    void abort() throws IOException {
        if (!socket.isClosed()) {
            socket.setSoLinger(true, 0);
            socket.close();
        }
    }

    private static byte[] frame(ApiKeys api, short version, Map<String, String> fields) {
        Struct request = (Struct) value(api.messageType.requestSchemas()[version], "", fields);
        ByteBuffer header = MessageUtil.toByteBufferAccessor(
                        new RequestHeaderData().setRequestApiKey(api.id).setRequestApiVersion(version),
                        api.requestHeaderVersion(version))
                .buffer();
        int size = header.remaining() + request.sizeOf();
        ByteBuffer frame =
                ByteBuffer.allocate(Integer.BYTES + size).putInt(size).put(header);
        request.writeTo(frame);
        return frame.array();
    }

    private static Object value(Type type, String name, Map<String, String> fields) {
        String given = fields.get(name);
        if ("none".equals(given)) {
            return type.isNullable() ? null : type.isArray() ? new Object[0] : "";
        }
        if (type.isArray()) {
            return new Object[] {value(type.arrayElementType().orElseThrow(), name, fields)};
        }
        if (type instanceof Schema schema) {
            Struct struct = new Struct(schema);
            Stream.of(schema.fields())
                    .forEach(field -> struct.set(field, value(field.def.type, field.def.name, fields)));
            return struct;
        }
        String number = given == null ? "0" : given;
        return switch (((Type.DocumentedType) type).typeName().replaceAll("COMPACT_|NULLABLE_", "")) {
            case "STRING" -> given == null ? fields.get("*") : given;
            case "BOOLEAN" -> Boolean.valueOf(given);
            case "INT8" -> Byte.valueOf(number);
            case "INT16" -> Short.valueOf(number);
            case "INT32" -> Integer.valueOf(number);
            case "INT64" -> Long.valueOf(number);
            case "FLOAT64" -> Double.valueOf(number);
            case "UUID" -> Uuid.fromString(fields.get("topic_id"));
            case "BYTES" -> ByteBuffer.allocate(0);
            case "RECORDS" ->
                given == null
                        ? null
                        : MemoryRecords.readableRecords(
                                ByteBuffer.wrap(HexFormat.of().parseHex(given)));
            default -> new TreeMap<Integer, Object>();
        };
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
