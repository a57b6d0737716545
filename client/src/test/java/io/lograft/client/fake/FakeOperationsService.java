package io.lograft.client.fake;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.lograft.proto.v1.AlterBrokerSettingsRequest;
import io.lograft.proto.v1.AlterBrokerSettingsResponse;
import io.lograft.proto.v1.DescribeLoadRequest;
import io.lograft.proto.v1.DescribeLoadResponse;
import io.lograft.proto.v1.DescribeSettingsRequest;
import io.lograft.proto.v1.DescribeSettingsResponse;
import io.lograft.proto.v1.DescribeTopicSettingsRequest;
import io.lograft.proto.v1.DescribeTopicSettingsResponse;
import io.lograft.proto.v1.ListEventsRequest;
import io.lograft.proto.v1.ListEventsResponse;
import io.lograft.proto.v1.ListPolicyViolationsRequest;
import io.lograft.proto.v1.ListPolicyViolationsResponse;
import io.lograft.proto.v1.OperationsServiceGrpc;
import io.lograft.proto.v1.RecordedEvent;
import io.lograft.proto.v1.SaveMetadataRequest;
import io.lograft.proto.v1.SaveMetadataResponse;
import io.lograft.proto.v1.SettingInUse;
import io.lograft.proto.v1.UpgradeMetadataRequest;
import io.lograft.proto.v1.UpgradeMetadataResponse;

/** Answers what operators ask with a cluster that has one event, one setting and no load. */
final class FakeOperationsService extends OperationsServiceGrpc.OperationsServiceImplBase {
    @Override
    public void listEvents(ListEventsRequest request, StreamObserver<ListEventsResponse> client) {
        answer(
                client,
                ListEventsResponse.newBuilder()
                        .addEvents(RecordedEvent.newBuilder().setText("group ö\n"))
                        .build());
    }

    @Override
    public void describeLoad(DescribeLoadRequest request, StreamObserver<DescribeLoadResponse> client) {
        answer(client, DescribeLoadResponse.getDefaultInstance());
    }

    @Override
    public void describeSettings(DescribeSettingsRequest request, StreamObserver<DescribeSettingsResponse> client) {
        answer(
                client,
                DescribeSettingsResponse.newBuilder()
                        .addSettings(SettingInUse.newBuilder()
                                .setName("log.dirs")
                                .setValue("/plätze")
                                .setSource("--set"))
                        .build());
    }

    @Override
    public void alterBrokerSettings(
            AlterBrokerSettingsRequest request, StreamObserver<AlterBrokerSettingsResponse> client) {
        answer(client, AlterBrokerSettingsResponse.getDefaultInstance());
    }

    @Override
    public void describeTopicSettings(
            DescribeTopicSettingsRequest request, StreamObserver<DescribeTopicSettingsResponse> client) {
        client.onNext(DescribeTopicSettingsResponse.newBuilder()
                .addBrokers(DescribeTopicSettingsResponse.Broker.newBuilder().setBrokerId(1))
                .build());
        client.onCompleted();
    }

    @Override
    public void upgradeMetadata(UpgradeMetadataRequest request, StreamObserver<UpgradeMetadataResponse> client) {
        answer(
                client,
                UpgradeMetadataResponse.newBuilder().setMetadataVersion(3).build());
    }

    @Override
    public void saveMetadata(SaveMetadataRequest request, StreamObserver<SaveMetadataResponse> client) {
        answer(
                client,
                SaveMetadataResponse.newBuilder()
                        .setBackup(ByteString.copyFromUtf8("saved"))
                        .build());
    }

    private static <R> void answer(StreamObserver<R> client, R response) {
        client.onNext(response);
        client.onCompleted();
    }

    @Override
    public void listPolicyViolations(
            ListPolicyViolationsRequest request, StreamObserver<ListPolicyViolationsResponse> client) {
        ListPolicyViolationsResponse.Builder response = ListPolicyViolationsResponse.newBuilder();
        response.addViolationsBuilder()
                .setTopic("größe")
                .setRule("topic.policy.replicas.min")
                .setAllowed("3")
                .setFound("1 replica");
        client.onNext(response.build());
        client.onCompleted();
    }
}
