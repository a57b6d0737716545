package io.lograft.broker.api.leadership;

import io.grpc.stub.StreamObserver;
import io.lograft.broker.api.GrpcItemFailureBuilder;
import io.lograft.broker.api.admin.AdminServiceApi;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.MetadataCommandSubmitter;
import io.lograft.broker.service.PartitionAdminService;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.PartitionElectionKind;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.BrokerEndpoint;
import io.lograft.proto.v1.BrokerFencing;
import io.lograft.proto.v1.DescribeFencingRequest;
import io.lograft.proto.v1.DescribeFencingResponse;
import io.lograft.proto.v1.DrainBrokerRequest;
import io.lograft.proto.v1.DrainBrokerResponse;
import io.lograft.proto.v1.ElectLeadersRequest;
import io.lograft.proto.v1.ElectLeadersResponse;
import io.lograft.proto.v1.ElectionResult;
import io.lograft.proto.v1.ForgetBrokerRequest;
import io.lograft.proto.v1.ForgetBrokerResponse;
import io.lograft.proto.v1.UndrainBrokerRequest;
import io.lograft.proto.v1.UndrainBrokerResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the gRPC admin calls that elect leaders, drain a broker of its leaderships and ISR memberships, forget
 * (unregister) a broker, and describe the fencing of brokers. Thread-safe.
 */
public final class LeadershipAdminOperations implements AdminServiceApi.Leadership {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipAdminOperations.class);

    private final ClusterState state;
    private final MetadataCommandSubmitter controller;
    private final PartitionAdminService changes;
    private final BrokerFencingHistory history;

    /** Creates a handler that submits changes to the controller, and serves queries from the local metadata image. */
    public LeadershipAdminOperations(
            ClusterState state,
            MetadataCommandSubmitter controller,
            PartitionAdminService changes,
            BrokerFencingHistory history) {
        this.state = state;
        this.controller = controller;
        this.changes = changes;
        this.history = history;
    }

    // ---- elections

    @Override
    public void electLeaders(ElectLeadersRequest request, StreamObserver<ElectLeadersResponse> client) {
        Optional<PartitionElectionKind> election = election(request);
        if (election.isEmpty()) {
            GrpcUnaryResponder.refuse(
                    client, ErrorCode.INVALID_REQUEST, "type is " + request.getType() + ", not a type of election");
            return;
        }
        ClusterImage before = state.image();
        GrpcUnaryResponder.respondLater(
                client,
                changes.elect(request.getTopic(), request.getPartitionsList(), election.get())
                        .thenApply(outcome -> response(request.getTopic(), before, outcome)));
    }

    private static Optional<PartitionElectionKind> election(ElectLeadersRequest request) {
        return switch (request.getType()) {
            case ELECTION_TYPE_PREFERRED -> Optional.of(PartitionElectionKind.PREFERRED);
            case ELECTION_TYPE_UNCLEAN -> Optional.of(PartitionElectionKind.UNCLEAN);
            case ELECTION_TYPE_UNSPECIFIED, UNRECOGNIZED -> Optional.empty();
        };
    }

    private ElectLeadersResponse response(String topic, ClusterImage before, PartitionAdminService.Outcome outcome) {
        GrpcUnaryResponder.check(outcome.whole());
        List<PartitionImage> now =
                state.image().hostedTopic(topic).map(TopicImage::partitions).orElse(List.of());
        ElectLeadersResponse.Builder response = ElectLeadersResponse.newBuilder();
        outcome.partitions().forEach((partition, reply) -> {
            int number = partition.partition();
            Optional<PartitionImage> known = number < now.size() ? Optional.of(now.get(number)) : Optional.empty();
            ElectionResult.Builder result = response.addResultsBuilder()
                    .setPartition(number)
                    .setLeader(known.map(PartitionImage::leader).orElse(-1))
                    .setLeaderEpoch(known.map(PartitionImage::leaderEpoch).orElse(-1));
            if (reply.isOk()) {
                int formerUncleanEpoch = before.hostedTopic(topic)
                        .flatMap(former -> former.partition(number))
                        .map(PartitionImage::lastUncleanEpoch)
                        .orElse(-1);
                result.setIsClean(
                        known.filter(elected -> elected.hasLeader() && elected.lastUncleanEpoch() == formerUncleanEpoch)
                                .isPresent());
            } else {
                result.setFailure(GrpcItemFailureBuilder.of(reply));
            }
        });
        return response.build();
    }

    // ---- draining

    @Override
    public void drainBroker(DrainBrokerRequest request, StreamObserver<DrainBrokerResponse> client) {
        Optional<BrokerImage> broker = broker(request.getBrokerId());
        if (broker.isEmpty()) {
            client.onError(PeerCalls.unknown(request.getBrokerId()));
            return;
        }
        BrokerRef ref = broker.get().ref();
        LOG.info("draining broker {} at an operator's request", ref);
        GrpcUnaryResponder.respondLater(
                client,
                controller.submit(new MetadataCommand.DrainBroker(ref, true)).thenApply(reply -> drained(ref, reply)));
    }

    @Override
    public void undrainBroker(UndrainBrokerRequest request, StreamObserver<UndrainBrokerResponse> client) {
        broker(request.getBrokerId())
                .ifPresentOrElse(
                        broker -> GrpcUnaryResponder.respondLater(
                                client,
                                controller
                                        .submit(new MetadataCommand.UndrainBroker(broker.ref()))
                                        .thenApply(reply -> GrpcUnaryResponder.unlessRefused(
                                                reply, UndrainBrokerResponse.getDefaultInstance()))),
                        () -> client.onError(PeerCalls.unknown(request.getBrokerId())));
    }

    private DrainBrokerResponse drained(BrokerRef ref, MetadataCommandReply reply) {
        GrpcUnaryResponder.check(reply);
        ClusterImage image = state.image();
        return DrainBrokerResponse.newBuilder()
                .setBrokerEpoch(ref.epoch())
                .setPartitionsChanged(
                        reply.result() instanceof MetadataCommandReply.PartitionsChanged changed ? changed.count() : 0)
                .setLeadershipsLeft(count(image, partition -> partition.isLedBy(ref.id())))
                .setInSyncLeft(count(image, partition -> partition.isr().contains(ref.id())))
                .build();
    }

    private Optional<BrokerImage> broker(int id) {
        return id < 0 ? Optional.empty() : state.image().broker(new BrokerId(id));
    }

    private static int count(ClusterImage image, Predicate<PartitionImage> condition) {
        int count = 0;
        for (TopicImage topic : image.hostedTopics()) {
            for (PartitionImage partition : topic.partitions()) {
                count += condition.test(partition) ? 1 : 0;
            }
        }
        return count;
    }

    // ---- fencing

    @Override
    public void forgetBroker(ForgetBrokerRequest request, StreamObserver<ForgetBrokerResponse> client) {
        GrpcUnaryResponder.respondLater(
                client,
                changes.forgetBroker(request.getBrokerId())
                        .thenApply(reply ->
                                GrpcUnaryResponder.unlessRefused(reply, ForgetBrokerResponse.getDefaultInstance())));
    }

    @Override
    public void describeFencing(DescribeFencingRequest request, StreamObserver<DescribeFencingResponse> client) {
        ClusterImage image = state.image();
        DescribeFencingResponse.Builder response = DescribeFencingResponse.newBuilder();
        for (BrokerImage broker : image.brokers().values()) {
            response.addBrokers(BrokerFencing.newBuilder()
                    .setEndpoint(BrokerEndpoint.newBuilder()
                            .setBrokerId(broker.id().value())
                            .setHost(broker.address().host())
                            .setPort(broker.address().port()))
                    .setBrokerEpoch(broker.epoch())
                    .setFenced(broker.fenced())
                    .setDraining(broker.draining())
                    .setReason(reason(broker))
                    .setSinceMs(history.sinceMs(broker.id()).orElse(-1))
                    .setLeaderCount(count(image, partition -> partition.isLedBy(broker.id())))
                    .setInSyncCount(count(image, partition -> partition.isr().contains(broker.id()))));
        }
        GrpcUnaryResponder.respond(client, response.build());
    }

    /** Explains why the broker is fenced or draining, as far as the metadata shows. */
    private static String reason(BrokerImage broker) {
        if (broker.fenced()) {
            if (broker.lastUnfencedEpoch() < broker.epoch()) {
                return "registered, but still fenced: it is recovering its logs, or has reconnected too often";
            }
            return broker.draining()
                    ? "it was drained before its session ended: it shut down cleanly"
                    : "its session broke or timed out: the process died, hangs or is unreachable";
        }
        return broker.draining() ? "drained, by an operator or by its own shutdown" : "";
    }
}
