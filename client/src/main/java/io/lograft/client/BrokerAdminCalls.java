package io.lograft.client;

import static io.lograft.client.AdminCalls.idempotent;

import io.lograft.client.storage.LogDirectories;
import io.lograft.client.storage.LogDirectoryReplies;
import io.lograft.client.transport.ClientRpcSender;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.AdminServiceGrpc;
import io.lograft.proto.v1.DescribeClusterRequest;
import io.lograft.proto.v1.DescribeFencingRequest;
import io.lograft.proto.v1.DrainBrokerRequest;
import io.lograft.proto.v1.ForgetBrokerRequest;
import io.lograft.proto.v1.ForgetBrokerResponse;
import io.lograft.proto.v1.LogDirectoryServiceGrpc;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.UndrainBrokerRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Builds and sends the requests of {@link Admin} about brokers and their log directories. Thread-safe. */
final class BrokerAdminCalls {

    private final AdminCalls calls;

    BrokerAdminCalls(AdminCalls calls) {
        this.calls = calls;
    }

    CompletableFuture<ClusterDescription> describeCluster() {
        return calls.call(
                idempotent(MetadataServiceGrpc.getDescribeClusterMethod(), DescribeClusterRequest.getDefaultInstance()),
                AdminProtoConverter::cluster);
    }

    CompletableFuture<List<BrokerFencing>> describeFencing() {
        return calls.call(
                idempotent(AdminServiceGrpc.getDescribeFencingMethod(), DescribeFencingRequest.getDefaultInstance()),
                reply -> reply.getBrokersList().stream()
                        .map(AdminProtoConverter::fencing)
                        .toList());
    }

    CompletableFuture<BrokerDrain> drainBroker(int brokerId) {
        DrainBrokerRequest request =
                DrainBrokerRequest.newBuilder().setBrokerId(brokerId).build();
        return calls.call(
                idempotent(AdminServiceGrpc.getDrainBrokerMethod(), request),
                reply -> AdminProtoConverter.drain(brokerId, reply));
    }

    CompletableFuture<Void> undrainBroker(int brokerId) {
        UndrainBrokerRequest request =
                UndrainBrokerRequest.newBuilder().setBrokerId(brokerId).build();
        return calls.call(idempotent(AdminServiceGrpc.getUndrainBrokerMethod(), request), reply -> null);
    }

    CompletableFuture<Void> forgetBroker(int brokerId) {
        ForgetBrokerRequest request =
                ForgetBrokerRequest.newBuilder().setBrokerId(brokerId).build();
        ClientRpcSender.Request<ForgetBrokerRequest, ForgetBrokerResponse> rpc = new ClientRpcSender.Request<>(
                AdminServiceGrpc.getForgetBrokerMethod(), request, reply -> null, ErrorCode.UNKNOWN_BROKER);
        return calls.call(rpc, reply -> null);
    }

    CompletableFuture<LogDirectories> describeLogDirectories(int brokerId) {
        return calls.call(
                idempotent(
                        LogDirectoryServiceGrpc.getDescribeLogDirectoriesMethod(),
                        LogDirectoryReplies.question(brokerId)),
                reply -> LogDirectoryReplies.directories(brokerId, reply));
    }

    CompletableFuture<Void> moveReplica(TopicPartition partition, int brokerId, String directory) {
        return calls.call(
                idempotent(
                        LogDirectoryServiceGrpc.getMoveReplicaMethod(),
                        LogDirectoryReplies.move(partition, brokerId, directory)),
                reply -> null);
    }
}
