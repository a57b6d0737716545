package io.lograft.cli.queue;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.AlterQueueRequest;
import io.lograft.proto.v1.AlterQueueResponse;
import io.lograft.proto.v1.CommandQueueRequest;
import io.lograft.proto.v1.CommandQueueResponse;
import io.lograft.proto.v1.CreateQueueRequest;
import io.lograft.proto.v1.CreateQueueResponse;
import io.lograft.proto.v1.DeleteQueueRequest;
import io.lograft.proto.v1.DeleteQueueResponse;
import io.lograft.proto.v1.DescribeQueueRequest;
import io.lograft.proto.v1.DescribeQueueResponse;
import io.lograft.proto.v1.QueuePartitionReport;
import io.lograft.proto.v1.QueueServiceGrpc;
import io.lograft.proto.v1.RedriveQueueRequest;
import io.lograft.proto.v1.RedriveQueueResponse;
import io.lograft.proto.v1.ResetQueueRequest;
import io.lograft.proto.v1.ResetQueueResponse;
import io.lograft.wire.GrpcErrors;

/** Answers for any name with one queue on one partition, in which the key "ä" pauses. Changes have no effect. */
public final class CannedQueue extends QueueServiceGrpc.QueueServiceImplBase {
    private final String topic;

    public CannedQueue(String topic) {
        this.topic = topic;
    }

    private static <R> void answer(StreamObserver<R> out, R answer) {
        out.onNext(answer);
        out.onCompleted();
    }

    @Override
    public void createQueue(CreateQueueRequest request, StreamObserver<CreateQueueResponse> out) {
        answer(out, CreateQueueResponse.getDefaultInstance());
    }

    @Override
    public void alterQueue(AlterQueueRequest request, StreamObserver<AlterQueueResponse> out) {
        answer(out, AlterQueueResponse.getDefaultInstance());
    }

    @Override
    public void describeQueue(DescribeQueueRequest request, StreamObserver<DescribeQueueResponse> out) {
        answer(
                out,
                DescribeQueueResponse.newBuilder()
                        .setState("Empty")
                        .addTopics(topic)
                        .putSettings("share.order", "key")
                        .putSettings("share.delivery.count.limit", "3")
                        .build());
    }

    @Override
    public void commandQueue(CommandQueueRequest request, StreamObserver<CommandQueueResponse> out) {
        QueuePartitionReport.Builder report =
                QueuePartitionReport.newBuilder().setEndOffset(1).setWaiting(1).setChangedCount(1);
        report.addHoldupsBuilder()
                .setKey(ByteString.copyFromUtf8("ä"))
                .setCause("WAITING")
                .setAttempts(1);
        answer(out, CommandQueueResponse.newBuilder().addReports(report).build());
    }

    @Override
    public void redriveQueue(RedriveQueueRequest request, StreamObserver<RedriveQueueResponse> out) {
        out.onError(GrpcErrors.exception(
                ErrorCode.INVALID_REQUEST, "queue '" + request.getQueue() + "' has no dead-letter topic"));
    }

    @Override
    public void resetQueue(ResetQueueRequest request, StreamObserver<ResetQueueResponse> out) {
        answer(out, ResetQueueResponse.getDefaultInstance());
    }

    @Override
    public void deleteQueue(DeleteQueueRequest request, StreamObserver<DeleteQueueResponse> out) {
        answer(out, DeleteQueueResponse.getDefaultInstance());
    }
}
