package io.lograft.broker.api.operations;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.service.ProbeTopicService;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.FutureErrors;
import io.lograft.proto.v1.ClusterProbeServiceGrpc;
import io.lograft.proto.v1.DescribeRestListenerRequest;
import io.lograft.proto.v1.DescribeRestListenerResponse;
import io.lograft.proto.v1.HoldProbeTopicRequest;
import io.lograft.proto.v1.HoldProbeTopicResponse;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.WireBytes;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Serves the gRPC {@code ClusterProbeService}, which ties the probe's topic to the life of a call. Thread-safe. */
public final class ClusterProbeServiceApi extends ClusterProbeServiceGrpc.ClusterProbeServiceImplBase {
    private final ProbeTopicService topics;
    private final EventLoop loop;
    private final Supplier<DescribeRestListenerResponse> restListener;

    /** {@code loop} is the one that owns {@code topics}. */
    public ClusterProbeServiceApi(
            ProbeTopicService topics, EventLoop loop, Supplier<DescribeRestListenerResponse> restListener) {
        this.topics = topics;
        this.loop = loop;
        this.restListener = restListener;
    }

    @Override
    public void describeRestListener(
            DescribeRestListenerRequest request, StreamObserver<DescribeRestListenerResponse> client) {
        GrpcUnaryResponder.respond(client, restListener.get());
    }

    @Override
    public StreamObserver<HoldProbeTopicRequest> holdProbeTopic(StreamObserver<HoldProbeTopicResponse> client) {
        HoldCall call = new HoldCall(client);
        // This handler also runs if the broker ends the call, for example because the user has been blocked.
        ((ServerCallStreamObserver<HoldProbeTopicResponse>) client).setOnCloseHandler(call::abandon);
        ((ServerCallStreamObserver<HoldProbeTopicResponse>) client).setOnCancelHandler(call::abandon);
        return call;
    }

    /** One call. Its state is owned by the loop. */
    private final class HoldCall implements StreamObserver<HoldProbeTopicRequest> {
        private final StreamObserver<HoldProbeTopicResponse> client;

        /** Null before the request, and after the release. */
        private ProbeTopicService.Hold hold;

        private boolean isEnded;

        /** Belongs to gRPC's callbacks, which run one at a time. */
        private boolean hasRequest;

        HoldCall(StreamObserver<HoldProbeTopicResponse> client) {
            this.client = client;
        }

        @Override
        public void onNext(HoldProbeTopicRequest request) {
            if (!hasRequest) {
                hasRequest = true;
                loop.execute(this::create);
            }
        }

        private void create() {
            if (isEnded) {
                return;
            }
            try {
                hold = topics.hold(() -> fail(new Failure(ErrorCode.REQUEST_TIMED_OUT, "the probe's time is over")));
            } catch (RequestFailedException refused) {
                fail(refused.refusal());
                return;
            }
            HoldProbeTopicResponse.Builder response =
                    HoldProbeTopicResponse.newBuilder().setTopic(hold.name()).setTopicId(WireBytes.topicId(hold.id()));
            hold.leaders().forEach(leader -> response.addLeaders(leader.value()));
            whenDone(hold.created(), "the probe's topic cannot be created: ", () -> client.onNext(response.build()));
        }

        @Override
        public void onCompleted() {
            loop.execute(() -> whenDone(release(), "the probe's topic will be deleted later: ", () -> {
                isEnded = true;
                client.onCompleted();
            }));
        }

        @Override
        public void onError(Throwable cancelled) {
            abandon();
        }

        void abandon() {
            loop.execute(() -> {
                isEnded = true;
                var unused = release();
            });
        }

        private CompletableFuture<MetadataCommandReply> release() {
            ProbeTopicService.Hold held = hold;
            hold = null;
            return held == null ? CompletableFuture.completedFuture(MetadataCommandReply.OK) : topics.release(held);
        }

        private void whenDone(CompletableFuture<MetadataCommandReply> change, String failurePrefix, Runnable next) {
            change.whenComplete((reply, thrown) -> loop.execute(() -> {
                if (thrown != null) {
                    fail(GrpcUnaryResponder.unexpected(FutureErrors.unwrap(thrown)));
                } else if (!reply.isOk()) {
                    fail(new Failure(reply.error(), failurePrefix + reply.message()));
                } else if (!isEnded) {
                    next.run();
                }
            }));
        }

        private void fail(Failure failure) {
            if (!isEnded) {
                isEnded = true;
                client.onError(GrpcErrors.exception(failure));
            }
            var unused = release();
        }
    }
}
