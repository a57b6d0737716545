package io.lograft.it.security;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.utils.Utils;

/** A connection that sends many of Kafka's requests before it reads their responses. */
final class KafkaPipeline implements AutoCloseable {
    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;

    KafkaPipeline(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    KafkaPipeline(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    }

    <R> List<R> ask(List<? extends ApiMessage> requests, int version, Class<R> type) throws IOException {
        return askAs("script", requests, version, type);
    }

    <R> List<R> askAs(String clientId, List<? extends ApiMessage> requests, int version, Class<R> type)
            throws IOException {
        for (ApiMessage request : requests) {
            RequestHeader header = new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, clientId, 0);
            ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), request, (short) version);
            out.writeInt(bytes.remaining());
            out.write(Utils.toArray(bytes));
        }
        out.flush();
        List<R> responses = new ArrayList<>();
        for (ApiMessage request : requests) {
            ApiKeys api = ApiKeys.forId(request.apiKey());
            ByteBufferAccessor bytes = new ByteBufferAccessor(ByteBuffer.wrap(in.readNBytes(in.readInt())));
            new ResponseHeaderData().read(bytes, api.responseHeaderVersion((short) version));
            ApiMessage response = api.messageType.newResponse();
            response.read(bytes, (short) version);
            responses.add(type.cast(response));
        }
        return responses;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
