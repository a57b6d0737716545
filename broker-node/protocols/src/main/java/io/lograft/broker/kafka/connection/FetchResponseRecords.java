package io.lograft.broker.kafka.connection;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.RecordsSend;

/**
 * The record batches in a Kafka fetch response, as uncopied slices of log buffers. They are valid until the response
 * has been sent.
 */
public record FetchResponseRecords(List<ByteBuffer> buffers, int sizeInBytes) implements BaseRecords {
    public static final FetchResponseRecords NONE = new FetchResponseRecords(List.of(), 0);

    /** Returns how many bytes of a response are records. */
    public static int bytesIn(ApiMessage response) {
        if (response instanceof ShareFetchResponseData shared) {
            return shared.responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .mapToInt(partition -> partition.records().sizeInBytes())
                    .sum();
        }
        if (!(response instanceof FetchResponseData fetched)) {
            return 0;
        }
        int bytes = 0;
        for (FetchResponseData.FetchableTopicResponse topic : fetched.responses()) {
            for (FetchResponseData.PartitionData partition : topic.partitions()) {
                bytes += partition.records() == null ? 0 : partition.records().sizeInBytes();
            }
        }
        return bytes;
    }

    /** Always throws, because Kafka's own send path is not used. */
    @Override
    public RecordsSend<? extends BaseRecords> toSend() {
        throw new IllegalStateException("records are sent by KafkaResponseWriter");
    }
}
