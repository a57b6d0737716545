package io.lograft.broker.api.access;

import com.google.protobuf.ByteString;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.AppendAtOffsetRequest;
import io.lograft.proto.v1.FetchRequest;
import io.lograft.proto.v1.ListOffsetsRequest;
import io.lograft.proto.v1.ProduceRequest;
import java.util.ArrayList;
import java.util.List;

/** Extracts the partitions that a gRPC request names, for requests that only a partition's leader can serve. */
final class RequestPartitionExtractor {
    private RequestPartitionExtractor() {}

    /** Returns the request's partitions, or none if any broker or a coordinator serves it. */
    static List<PartitionId> partitionsOf(Object request) {
        List<PartitionId> named = new ArrayList<>();
        switch (request) {
            case ProduceRequest produce ->
                produce.getBatchesList().forEach(each -> add(named, each.getTopicId(), each.getPartition()));
            case AppendAtOffsetRequest append -> add(named, append.getTopicId(), append.getPartition());
            case FetchRequest fetch ->
                fetch.getAssignList().forEach(each -> add(named, each.getTopicId(), each.getPartition()));
            case ListOffsetsRequest offsets ->
                offsets.getQueriesList().forEach(each -> add(named, each.getTopicId(), each.getPartition()));
            default -> {}
        }
        return named;
    }

    /** A malformed id is left out, for the service to refuse. */
    private static void add(List<PartitionId> named, ByteString topic, int partition) {
        if (topic.size() == TopicId.SIZE_BYTES && partition >= 0) {
            named.add(new PartitionId(TopicId.fromBytes(topic.toByteArray()), partition));
        }
    }
}
