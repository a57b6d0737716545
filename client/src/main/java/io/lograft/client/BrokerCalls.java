package io.lograft.client;

import static io.lograft.client.AdminCalls.always;

import io.lograft.client.storage.LogDirectories;
import io.lograft.client.storage.LogDirectoryReplies;
import io.lograft.client.transport.Calls;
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
final class BrokerCalls {

    private final AdminCalls calls;

    BrokerCalls(AdminCalls calls) {
        this.calls = calls;
    }

    CompletableFuture<ClusterDescription> describeCluster() {
        return calls.call(
                always(MetadataServiceGrpc.getDescribeClusterMethod(), DescribeClusterRequest.getDefaultInstance()),
                AdminReplies::cluster);
    }

    CompletableFuture<List<BrokerFencing>> describeFencing() {
        return calls.call(
                always(AdminServiceGrpc.getDescribeFencingMethod(), DescribeFencingRequest.getDefaultInstance()),
                reply -> reply.getBrokersList().stream()
                        .map(AdminReplies::fencing)
                        .toList());
    }

    CompletableFuture<BrokerDrain> drainBroker(int brokerId) {
        DrainBrokerRequest request =
                DrainBrokerRequest.newBuilder().setBrokerId(brokerId).build();
        return calls.call(
                always(AdminServiceGrpc.getDrainBrokerMethod(), request), reply -> AdminReplies.drain(brokerId, reply));
    }

    CompletableFuture<Void> undrainBroker(int brokerId) {
        UndrainBrokerRequest request =
                UndrainBrokerRequest.newBuilder().setBrokerId(brokerId).build();
        return calls.call(always(AdminServiceGrpc.getUndrainBrokerMethod(), request), reply -> null);
    }

    CompletableFuture<Void> forgetBroker(int brokerId) {
        ForgetBrokerRequest request =
                ForgetBrokerRequest.newBuilder().setBrokerId(brokerId).build();
        Calls.Question<ForgetBrokerRequest, ForgetBrokerResponse> question = new Calls.Question<>(
                AdminServiceGrpc.getForgetBrokerMethod(), request, reply -> null, ErrorCode.UNKNOWN_BROKER);
        return calls.call(question, reply -> null);
    }

    CompletableFuture<LogDirectories> describeLogDirectories(int brokerId) {
        return calls.call(
                always(
                        LogDirectoryServiceGrpc.getDescribeLogDirectoriesMethod(),
                        LogDirectoryReplies.question(brokerId)),
                reply -> LogDirectoryReplies.directories(brokerId, reply));
    }

    CompletableFuture<Void> moveReplica(TopicPartition partition, int brokerId, String directory) {
        return calls.call(
                always(
                        LogDirectoryServiceGrpc.getMoveReplicaMethod(),
                        LogDirectoryReplies.move(partition, brokerId, directory)),
                reply -> null);
    }
}
