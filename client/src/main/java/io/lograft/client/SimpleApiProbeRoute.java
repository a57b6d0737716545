package io.lograft.client;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.lograft.client.transport.ProbeCallSender;
import io.lograft.proto.v1.FetchOneRequest;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishOneRequest;

/** Writes and reads a probe's records with the simple API, whose broker forwards them to the leader. Thread-safe. */
record SimpleApiProbeRoute(ProbeCallSender calls, ProbeCallSender.Path entry, String topic)
        implements ClusterProbe.Route {
    @Override
    public long write(int partition, byte[] value) {
        PublishOneRequest request = PublishOneRequest.newBuilder()
                .setTopic(topic)
                .setPartition(partition)
                .setRecord(NewRecord.newBuilder().setValue(ByteString.copyFrom(value)))
                .build();
        return call(LogServiceGrpc.getPublishOneMethod(), request).getOffset();
    }

    @Override
    public byte[] read(int partition, long offset) {
        FetchOneRequest request = FetchOneRequest.newBuilder()
                .setTopic(topic)
                .setPartition(partition)
                .setOffset(offset)
                .setMaxRecords(1)
                .build();
        return call(LogServiceGrpc.getFetchOneMethod(), request).getRecordsList().stream()
                .filter(record -> record.getOffset() == offset)
                .findFirst()
                .orElseThrow(() -> ClusterProbe.missingRecord(offset))
                .getValue()
                .toByteArray();
    }

    private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        return ClusterProbe.responseOf(
                calls.exchange(entry, method, request, any -> true, ClusterProbe.TIMEOUT.toMillis()));
    }
}
