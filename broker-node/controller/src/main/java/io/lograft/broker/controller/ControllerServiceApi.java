package io.lograft.broker.controller;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.codec.MetadataReplyCodec;
import io.lograft.metadata.codec.UnknownMetadataFormatException;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.AwaitMetadataRequest;
import io.lograft.proto.v1.AwaitMetadataResponse;
import io.lograft.proto.v1.BarrierRequest;
import io.lograft.proto.v1.BarrierResponse;
import io.lograft.proto.v1.BrokerEndpoint;
import io.lograft.proto.v1.ControllerServiceGrpc;
import io.lograft.proto.v1.DescribeVoterRequest;
import io.lograft.proto.v1.DescribeVoterResponse;
import io.lograft.proto.v1.FindControllerRequest;
import io.lograft.proto.v1.FindControllerResponse;
import io.lograft.proto.v1.ProbeRequest;
import io.lograft.proto.v1.ProbeResponse;
import io.lograft.proto.v1.SessionRequest;
import io.lograft.proto.v1.SessionResponse;
import io.lograft.proto.v1.SubmitRequest;
import io.lograft.proto.v1.SubmitResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The controller's gRPC service, through which brokers keep their sessions, submit metadata commands, check that their
 * metadata is current, and find the controller. Every broker serves it. A broker that is not the controller refuses
 * controller-only calls with {@code NOT_CONTROLLER}.
 */
final class ControllerServiceApi extends ControllerServiceGrpc.ControllerServiceImplBase {

    /** The service's view of its broker, and of that broker's part in the quorum. */
    interface NodeInfo {
        LocalBrokerInfo broker();

        Optional<? extends MetadataQuorumAccess> quorum();

        /** Returns true if this broker is a voter of the metadata quorum, or is about to become one. */
        boolean mayBecomeController();

        /** The voters as far as they are known here. */
        VoterSet voters();

        /** A voter's identity and the formation of its quorum; empty for a broker that is no voter. */
        Optional<DescribeVoterResponse> describeVoter();
    }

    private final BrokerId self;
    private final EventLoop loop;
    private final ControllerRuntime runtime;
    private final BrokerSessionRegistrar registrations;
    private final NodeInfo node;

    ControllerServiceApi(
            BrokerId self,
            EventLoop loop,
            ControllerRuntime runtime,
            BrokerSessionRegistrar registrations,
            NodeInfo node) {
        this.self = self;
        this.loop = loop;
        this.runtime = runtime;
        this.registrations = registrations;
        this.node = node;
    }

    @Override
    public StreamObserver<SessionRequest> session(StreamObserver<SessionResponse> responses) {
        return new Session((ServerCallStreamObserver<SessionResponse>) responses);
    }

    /** Callbacks of one stream; they only send to the loop. */
    private final class Session implements StreamObserver<SessionRequest> {
        private final SessionStreamToBroker peer;

        private Session(ServerCallStreamObserver<SessionResponse> observer) {
            peer = new SessionStreamToBroker(observer);
            observer.setOnCancelHandler(
                    () -> loop.execute(() -> runtime.sessions().streamBroke(peer)));
        }

        @Override
        public void onNext(SessionRequest request) {
            if (!loop.tryExecute(() -> handle(request))) {
                loop.execute(() -> peer.close(ErrorCode.BUSY, "the controller is overloaded"));
            }
        }

        private void handle(SessionRequest request) {
            if (peer.isClosed()) {
                return;
            }
            if (!runtime.isController()) {
                peer.close(ErrorCode.NOT_CONTROLLER, "broker " + self + " is not the controller");
                return;
            }
            if (request.hasRegister() ? !peer.beginRegistration() : peer.ref() == null) {
                peer.close(ErrorCode.INVALID_REQUEST, "a session begins with one Register");
                return;
            }
            try {
                if (request.hasRegister()) {
                    registrations.register(peer, request.getRegister());
                } else {
                    runtime.requests().handle(peer, request);
                }
            } catch (UnknownMetadataFormatException | ClassCastException | IllegalArgumentException malformed) {
                peer.close(ErrorCode.INVALID_REQUEST, String.valueOf(malformed.getMessage()));
            }
        }

        @Override
        public void onError(Throwable failure) {
            loop.execute(() -> runtime.sessions().streamBroke(peer));
        }

        @Override
        public void onCompleted() {
            loop.execute(() -> {
                // The order matters: the second call marks the stream as closed, after which no status is sent.
                peer.close(ErrorCode.UNAVAILABLE, "the broker ended the session");
                runtime.sessions().streamBroke(peer);
            });
        }
    }

    @Override
    public void submit(SubmitRequest request, StreamObserver<SubmitResponse> response) {
        Optional<? extends MetadataQuorumAccess> voting = serving(request.getClusterId(), response);
        if (voting.isEmpty()) {
            return;
        }
        MetadataCommand command;
        try {
            command = MetadataCommandCodec.fromBytes(request.getCommand().toByteArray());
        } catch (UnknownMetadataFormatException unknown) {
            GrpcUnaryResponder.refuse(response, ErrorCode.UNSUPPORTED_VERSION, unknown.getMessage());
            return;
        }
        if (!isOpenToAll(command)) {
            GrpcUnaryResponder.refuse(
                    response, ErrorCode.INVALID_REQUEST, "only its own session may ask for a broker: " + command);
            return;
        }
        int version = voting.get().image().metadataVersion();
        if (command.neededVersion() > version) {
            GrpcUnaryResponder.refuse(
                    response,
                    ErrorCode.UNSUPPORTED_VERSION,
                    "not all voters know this yet: the cluster's metadata version is " + version + ", needed is "
                            + command.neededVersion()
                            + ". Once all brokers run this version: lograft metadata upgrade");
            return;
        }
        carryOut(command, voting.get()).thenAccept(reply -> {
            GrpcUnaryResponder.respond(
                    response,
                    SubmitResponse.newBuilder()
                            .setReply(ByteString.copyFrom(MetadataReplyCodec.toBytes(reply)))
                            .setIndex(voting.get().image().index())
                            .build());
        });
    }

    /** Executes a command. Some need what only the controller knows: the versions of all brokers, or the time. */
    private CompletableFuture<MetadataCommandReply> carryOut(MetadataCommand command, MetadataQuorumAccess quorum) {
        return switch (command) {
            case MetadataCommand.RaiseMetadataVersion raise ->
                CompletableFuture.completedFuture(raise.version()).thenComposeAsync(runtime::upgrade, loop);
            default -> quorum.submit(withTime(command, loop.clock().wallMs()));
        };
    }

    private static MetadataCommand withTime(MetadataCommand command, long timeMs) {
        return switch (command) {
            case MetadataCommand.AddPartitions add -> add.withTime(timeMs);
            case MetadataCommand.PlacePartitions place ->
                new MetadataCommand.PlacePartitions(place.partitions().withTime(timeMs), place.replicas());
            case MetadataCommand.ChangeTopics several ->
                new MetadataCommand.ChangeTopics(several.changes().stream()
                        .map(change -> withTime(change, timeMs))
                        .toList());
            default -> command;
        };
    }

    /**
     * Returns true if any broker may submit this command. The others come only from a broker's session or from the
     * controller itself.
     */
    private static boolean isOpenToAll(MetadataCommand command) {
        return switch (command) {
            case MetadataCommand.NoOp noOp -> true;
            case MetadataCommand.CreateTopic create -> true;
            case MetadataCommand.PlaceTopic place -> true;
            case MetadataCommand.PlacePartitions place -> true;
            case MetadataCommand.DeleteTopic delete -> true;
            case MetadataCommand.AddPartitions add -> true;
            case MetadataCommand.AlterTopic alter -> true;
            case MetadataCommand.ChangeTopics several -> true;
            case MetadataCommand.AlterSettings alter -> true;
            case MetadataCommand.AlterMirror alter -> true;
            case MetadataCommand.AlterAccess alter -> true;
            case MetadataCommand.AlterIsr alter -> true;
            case MetadataCommand.CommitRemoteLog commit -> true;
            case MetadataCommand.ConfirmTail confirm -> true;
            case MetadataCommand.AdvanceDeletedTopic advance -> true;
            case MetadataCommand.RestoreFromStorage restore -> true;
            case MetadataCommand.NameStoreMarker name -> true;
            case MetadataCommand.ReportDirectories report -> true;
            case MetadataCommand.ReportLogs report -> true;
            case MetadataCommand.AssignDirectories assign -> true;
            case MetadataCommand.AllocateProducerIds allocate -> true;
            case MetadataCommand.ElectPreferredLeaders elect -> false;
            case MetadataCommand.FormCluster form -> false;
            case MetadataCommand.RegisterBroker register -> false;
            case MetadataCommand.UnfenceBroker unfence -> false;
            case MetadataCommand.FenceBrokers fence -> false;
            case MetadataCommand.HandOverLeadership handOver -> false;
            case MetadataCommand.RaiseMetadataVersion raise -> true;
            case MetadataCommand.AddMissingReplicas add -> false;
            case MetadataCommand.SetStandIn standIn -> false;
            case MetadataCommand.MoveReplicas move -> false;
            case MetadataCommand.ObserveBroker observe -> false;
            case MetadataCommand.JudgeBroker judge -> false;
            case MetadataCommand.SetMaintenance maintenance -> true;
            case MetadataCommand.RetireBroker retire -> true;
            case MetadataCommand.UndrainBroker undrain -> true;
            case MetadataCommand.ForgetBroker forget -> true;
            case MetadataCommand.AnnounceKafkaAddresses announce -> true;
            case MetadataCommand.ElectLeaders elect -> true;
            case MetadataCommand.ReportMissingRecords report -> true;
            case MetadataCommand.ReassignPartitions reassign -> true;
            // Only an operator's drain is allowed here. A stopping broker uses its session.
            case MetadataCommand.DrainBroker drain -> drain.onlyIfSafe();
        };
    }

    @Override
    public void barrier(BarrierRequest request, StreamObserver<BarrierResponse> response) {
        Optional<? extends MetadataQuorumAccess> voting = serving(request.getClusterId(), response);
        if (voting.isEmpty()) {
            return;
        }
        voting.get().barrier().whenComplete((index, failure) -> {
            if (failure != null) {
                GrpcUnaryResponder.refuse(
                        response,
                        ErrorCode.CONTROLLER_UNAVAILABLE,
                        "no majority confirmed an index: " + failure.getMessage());
                return;
            }
            GrpcUnaryResponder.respond(
                    response, BarrierResponse.newBuilder().setIndex(index).build());
        });
    }

    /**
     * Returns the quorum if this broker is the controller of the caller's cluster. Otherwise refuses the call and
     * returns empty.
     */
    private Optional<? extends MetadataQuorumAccess> serving(String clusterId, StreamObserver<?> response) {
        Optional<? extends MetadataQuorumAccess> voting = node.quorum().filter(MetadataQuorumAccess::isController);
        if (voting.isEmpty()) {
            GrpcUnaryResponder.refuse(response, ErrorCode.NOT_CONTROLLER, "broker " + self + " is not the controller");
            return voting;
        }
        String own = voting.get().image().clusterId();
        if (!clusterId.isEmpty() && !clusterId.equals(own)) {
            GrpcUnaryResponder.refuse(
                    response,
                    ErrorCode.CLUSTER_ID_MISMATCH,
                    "the caller belongs to cluster " + clusterId + ", this is " + own);
            return Optional.empty();
        }
        return voting;
    }

    @Override
    public void findController(FindControllerRequest request, StreamObserver<FindControllerResponse> response) {
        boolean isController =
                node.quorum().filter(MetadataQuorumAccess::isController).isPresent();
        boolean isWaiting = !isController
                && request.getWaitMs() > 0
                && node.mayBecomeController()
                && loop.tryExecute(() -> runtime.whenController(request.getWaitMs(), () -> respond(response)));
        if (!isWaiting) {
            respond(response);
        }
    }

    private void respond(StreamObserver<FindControllerResponse> response) {
        FindControllerResponse.Builder message = FindControllerResponse.newBuilder()
                .setBrokerId(self.value())
                .setControllerId(-1)
                .setVoters(VoterSetCodec.of(node.voters(), List.of()));
        node.quorum().ifPresent(voting -> {
            Optional<BrokerId> leader =
                    voting.isController() ? Optional.of(self) : voting.leader().filter(id -> !id.equals(self));
            leader.ifPresent(id -> message.setControllerId(id.value()));
            // By its registration, as what the quorum knows of its members' addresses may be older.
            leader.flatMap(voting.image()::broker)
                    .ifPresent(broker -> message.setController(BrokerEndpoint.newBuilder()
                            .setBrokerId(broker.id().value())
                            .setHost(broker.address().host())
                            .setPort(broker.address().port())));
            message.setClusterId(voting.image().clusterId());
        });
        GrpcUnaryResponder.respond(response, message.build());
    }

    @Override
    public void awaitMetadata(AwaitMetadataRequest request, StreamObserver<AwaitMetadataResponse> response) {
        CompletableFuture<Void> reached = node.broker().whenCaughtUp(request.getIndex());
        ((ServerCallStreamObserver<AwaitMetadataResponse>) response).setOnCancelHandler(() -> reached.cancel(false));
        reached.thenRun(() -> {
            GrpcUnaryResponder.respond(response, AwaitMetadataResponse.getDefaultInstance());
        });
    }

    @Override
    public void probe(ProbeRequest request, StreamObserver<ProbeResponse> response) {
        GrpcUnaryResponder.respond(response, node.broker().identity());
    }

    @Override
    public void describeVoter(DescribeVoterRequest request, StreamObserver<DescribeVoterResponse> response) {
        GrpcUnaryResponder.respond(response, node.describeVoter().orElse(DescribeVoterResponse.getDefaultInstance()));
    }
}
