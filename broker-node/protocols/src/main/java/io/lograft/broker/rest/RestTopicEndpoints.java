package io.lograft.broker.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.http.WebResponse;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.DescribeTopicsRequest;
import io.lograft.proto.v1.ListTopicsRequest;
import io.lograft.proto.v1.ListTopicsResponse;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.PartitionDescription;
import io.lograft.proto.v1.TopicDescription;
import io.lograft.proto.v1.TopicSummary;
import io.lograft.wire.ErrorCodes;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** The REST endpoints that list and describe topics, in the v2 forms of Confluent's REST proxy. */
final class RestTopicEndpoints {
    private RestTopicEndpoints() {}

    static WebResponse topics(RestRequestContext call) {
        ListTopicsResponse all =
                call.invoke(MetadataServiceGrpc.getListTopicsMethod(), ListTopicsRequest.getDefaultInstance());
        return JsonBodies.response(200, json -> {
            json.writeStartArray();
            for (TopicSummary topic : all.getTopicsList()) {
                if (!topic.getInternal()) {
                    json.writeString(topic.getName());
                }
            }
            json.writeEndArray();
        });
    }

    static WebResponse topic(RestRequestContext call) {
        TopicDescription topic = describe(call, DescribeTopicsRequest.newBuilder());
        return JsonBodies.response(200, json -> {
            json.writeStartObject();
            json.writeStringField("name", topic.getName());
            json.writeObjectFieldStart("configs");
            for (Map.Entry<String, String> setting : new TreeMap<>(topic.getConfigsMap()).entrySet()) {
                json.writeStringField(setting.getKey(), setting.getValue());
            }
            json.writeEndObject();
            json.writeFieldName("partitions");
            writePartitions(json, topic);
            json.writeEndObject();
        });
    }

    static WebResponse partitions(RestRequestContext call) {
        TopicDescription topic = describe(call, DescribeTopicsRequest.newBuilder());
        return JsonBodies.response(200, json -> writePartitions(json, topic));
    }

    static WebResponse partition(RestRequestContext call) {
        PartitionDescription partition = describePartition(call, DescribeTopicsRequest.newBuilder());
        return JsonBodies.response(200, json -> write(json, partition));
    }

    static WebResponse offsets(RestRequestContext call) {
        PartitionDescription partition =
                describePartition(call, DescribeTopicsRequest.newBuilder().setIncludeLogState(true));
        if (!partition.hasLogState()) {
            throw new RequestFailedException(
                    ErrorCode.LEADER_NOT_AVAILABLE,
                    "no leader of " + call.name() + "-" + partition.getPartition() + " has answered");
        }
        return JsonBodies.response(200, json -> {
            json.writeStartObject();
            json.writeNumberField("beginning_offset", partition.getLogState().getLogStartOffset());
            json.writeNumberField("end_offset", partition.getLogState().getHighWatermark());
            json.writeEndObject();
        });
    }

    private static PartitionDescription describePartition(
            RestRequestContext call, DescribeTopicsRequest.Builder request) {
        int number = call.partition().orElseThrow();
        TopicDescription topic = describe(call, request);
        if (number >= topic.getPartitionsCount()) {
            throw new RequestFailedException(
                    RestRecordValidator.noPartition(call.name(), number, topic.getPartitionsCount()));
        }
        return topic.getPartitions(number);
    }

    private static TopicDescription describe(RestRequestContext call, DescribeTopicsRequest.Builder request) {
        request.addNames(call.name());
        TopicDescription topic = call.invoke(MetadataServiceGrpc.getDescribeTopicsMethod(), request.build())
                .getTopics(0);
        if (topic.hasFailure()) {
            throw new RequestFailedException(ErrorCodes.read(topic.getFailure()));
        }
        return topic;
    }

    private static void writePartitions(JsonGenerator json, TopicDescription topic) throws IOException {
        json.writeStartArray();
        for (PartitionDescription partition : topic.getPartitionsList()) {
            write(json, partition);
        }
        json.writeEndArray();
    }

    private static void write(JsonGenerator json, PartitionDescription partition) throws IOException {
        json.writeStartObject();
        json.writeNumberField("partition", partition.getPartition());
        json.writeNumberField("leader", partition.getLeader());
        json.writeArrayFieldStart("replicas");
        for (int broker : partition.getReplicasList()) {
            json.writeStartObject();
            json.writeNumberField("broker", broker);
            json.writeBooleanField("leader", broker == partition.getLeader());
            json.writeBooleanField("in_sync", partition.getIsrList().contains(broker));
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }
}
