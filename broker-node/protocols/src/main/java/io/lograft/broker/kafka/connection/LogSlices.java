package io.lograft.broker.kafka.connection;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.RecordsSend;

/** Batches that were read from a log, as part of an answer. Their bytes are valid until the call is over. */
public record LogSlices(List<ByteBuffer> buffers, int sizeInBytes) implements BaseRecords {
    public static final LogSlices NONE = new LogSlices(List.of(), 0);

    /** How many bytes of an answer are records. */
    public static int bytesIn(ApiMessage answer) {
        if (answer instanceof ShareFetchResponseData shared) {
            return shared.responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .mapToInt(partition -> partition.records().sizeInBytes())
                    .sum();
        }
        if (!(answer instanceof FetchResponseData fetched)) {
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

    /** For Kafka's own way to send, which is not used here. */
    @Override
    public RecordsSend<? extends BaseRecords> toSend() {
        throw new IllegalStateException("records are sent by AnswerWriter");
    }
}
