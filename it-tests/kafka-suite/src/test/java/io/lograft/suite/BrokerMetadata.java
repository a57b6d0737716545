package io.lograft.suite;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ResponseHeader;

/** Asks one broker what it knows; Kafka's clients ask whichever they like. */
final class BrokerMetadata {
    private BrokerMetadata() {}

    /**
     * The number of the topic's partitions that have a leader, or no live replica that could become one. It is 0 if the
     * broker does not know the topic.
     */
    static long settledPartitions(InetSocketAddress broker, String topic) throws IOException {
        MetadataResponse metadata = ask(broker, List.of(topic));
        return metadata.topicMetadata().stream()
                .filter(each -> each.error() == Errors.NONE)
                .flatMap(each -> each.partitionMetadata().stream())
                .filter(partition -> partition.leaderId.isPresent()
                        || partition.replicaIds.stream().noneMatch(metadata.brokersById()::containsKey))
                .count();
    }

    static boolean namesBroker(InetSocketAddress broker, int other) throws IOException {
        return ask(broker, List.of()).brokersById().containsKey(other);
    }

    private static MetadataResponse ask(InetSocketAddress broker, List<String> topics) throws IOException {
        short version = ApiKeys.METADATA.latestVersion();
        RequestHeader header = new RequestHeader(ApiKeys.METADATA, version, "kafka-suite", 1);
        ByteBuffer request =
                new MetadataRequest.Builder(topics, false).build(version).serializeWithHeader(header);
        try (Socket socket = new Socket(broker.getAddress(), broker.getPort())) {
            ByteBuffer frame = ByteBuffer.allocate(4 + request.remaining()).putInt(request.remaining());
            socket.getOutputStream().write(frame.put(request).array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            ByteBuffer answer = ByteBuffer.wrap(in.readNBytes(in.readInt()));
            ResponseHeader.parse(answer, header.apiKey().responseHeaderVersion(version));
            return MetadataResponse.parse(new ByteBufferAccessor(answer), version);
        }
    }
}
