package io.lograft.broker.controller;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.lograft.broker.transport.GrpcTransport;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.ControllerServiceGrpc;
import io.lograft.proto.v1.DescribeVoterRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Asks the other voters for their builds, before a leader that cannot have sessions yet raises old metadata. Thread-safe. */
record VoterVersionSurvey(BrokerId self, GrpcTransport transport) {
    private static final long TIMEOUT_MS = 3_000;

    CompletableFuture<Boolean> isMajorityUpgraded(VoterSet voters) {
        List<VoterAddress> all = voters.addresses();
        return CompletableFuture.supplyAsync(
                () -> all.stream()
                                .filter(voter -> voter.broker().equals(self) || isUpgraded(voter))
                                .count()
                        > all.size() / 2,
                task -> Thread.ofVirtual().name("voter-versions").start(task));
    }

    private boolean isUpgraded(VoterAddress voter) {
        ManagedChannel channel = transport.channel(voter.host(), voter.grpcPort());
        try {
            int version = ControllerServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .describeVoter(DescribeVoterRequest.getDefaultInstance())
                    .getMetadataVersion();
            return version >= MetadataVersion.OLDEST_SERVED;
        } catch (StatusRuntimeException down) {
            return false;
        } finally {
            channel.shutdownNow();
        }
    }
}
