package io.lograft.client.fake;

import io.grpc.stub.StreamObserver;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.CheckStorageRequest;
import io.lograft.proto.v1.CheckStorageResponse;
import io.lograft.proto.v1.DescribeStorageRequest;
import io.lograft.proto.v1.DescribeStorageResponse;
import io.lograft.proto.v1.RemoteStorageServiceGrpc;
import io.lograft.proto.v1.VerifyStorageRequest;
import io.lograft.proto.v1.VerifyStorageResponse;
import io.lograft.wire.WireBytes;

/** Knows one tiered partition in a healthy store. A verification takes two calls, and each finds the same. */
final class FakeStorageService extends RemoteStorageServiceGrpc.RemoteStorageServiceImplBase {
    private static final String URL = "file:///plätze";

    @Override
    public void describeStorage(DescribeStorageRequest request, StreamObserver<DescribeStorageResponse> client) {
        DescribeStorageResponse.Builder response =
                DescribeStorageResponse.newBuilder().setIsUsed(true);
        response.addBrokersBuilder().setBrokerId(1).setUrl(URL);
        response.addPartitionsBuilder()
                .setTopic("größe")
                .setLeader(1)
                .setUploads(true)
                .setRemoteEndOffset(80)
                .setRemoteBytes(8_000)
                .getAtLeaderBuilder()
                .setLocalStartOffset(60)
                .setLogEndOffset(100);
        answer(client, response.build());
    }

    @Override
    public void checkStorage(CheckStorageRequest request, StreamObserver<CheckStorageResponse> client) {
        CheckStorageResponse.Builder response = CheckStorageResponse.newBuilder();
        response.addBrokersBuilder().setBrokerId(1).setUrl(URL).setWriteMs(12);
        answer(client, response.build());
    }

    @Override
    public void verifyStorage(VerifyStorageRequest request, StreamObserver<VerifyStorageResponse> client) {
        VerifyStorageResponse.Builder response = VerifyStorageResponse.newBuilder()
                .setPartitionCount(1)
                .setObjectCount(2)
                .setSizeBytes(4_000);
        response.addUnnamedKeysBuilder()
                .setTopicId(WireBytes.topicId(new TopicId(0, 1)))
                .setTopic("größe")
                .setKeyCount(3)
                .setSizeBytes(50);
        if (!request.hasCursor()) {
            response.getCursorBuilder().setPartition(1);
        }
        answer(client, response.build());
    }

    private static <R> void answer(StreamObserver<R> client, R response) {
        client.onNext(response);
        client.onCompleted();
    }
}
