package io.lograft.broker.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.codec.MetadataReplyCodec;
import io.lograft.metadata.codec.UnknownMetadataFormatException;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.BarrierRequest;
import io.lograft.proto.v1.BarrierResponse;
import io.lograft.proto.v1.ChangeVotersRequest;
import io.lograft.proto.v1.ChangeVotersResponse;
import io.lograft.proto.v1.ControllerServiceGrpc;
import io.lograft.proto.v1.QuorumServiceGrpc;
import io.lograft.proto.v1.SubmitRequest;
import io.lograft.proto.v1.SubmitResponse;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.RemoteError;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Sends a broker's requests to the controller: metadata commands, changes of the quorum's voters, and barriers, which
 * wait until this broker has caught up with the controller's metadata. A request that is known to have had no effect is
 * retried until its timeout, on a new controller if necessary.
 *
 * <p>Owned by: metadata loop; {@link #submit} and {@link #changeVoters} may be called by any thread.
 */
final class BrokerToControllerSender {
    private static final int CALLS_MAX = 1_024;
    private static final long RETRY_MS = 50;
    /** How long before the call's deadline the controller abandons a voter change. */
    private static final long RESPONSE_MARGIN_MS_MAX = 1_000;

    private final EventLoop loop;
    private final MetadataImageTracker imageTracker;
    private final Supplier<ManagedChannel> controller;
    private final long timeoutMs;
    private final Set<Call> open = new LinkedHashSet<>();
    private boolean isClosed;

    /** One call until its outcome is known. */
    private abstract class Call {
        private final long allowedMs;
        private final long deadlineMs;
        private EventLoop.Timer deadline;
        private EventLoop.Timer retry;
        /** True while it may have reached a controller that carries it out. */
        private boolean isSent;

        Call(long allowedMs) {
            this.allowedMs = allowedMs;
            this.deadlineMs = loop.clock().nowMs() + allowedMs;
        }

        /** Sends the request. This must eventually call {@link #failed} or complete the call. */
        abstract void send(Channel channel, long leftMs);

        abstract void end(ErrorCode error, String message);

        /** Returns true if the call must not be retried, because it may have taken effect and is not idempotent. */
        abstract boolean isTerminal(RemoteError failure);

        final void begin() {
            if (isClosed || open.size() >= CALLS_MAX) {
                end(isClosed ? ErrorCode.UNAVAILABLE : ErrorCode.BUSY, open.size() + " calls wait for the controller");
                return;
            }
            open.add(this);
            deadline = loop.schedule(allowedMs, this::expired);
            attempt();
        }

        private void expired() {
            String message = "no controller answered within " + allowedMs + " ms";
            finish(isSent ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.CONTROLLER_UNAVAILABLE, message);
        }

        final long leftMs() {
            return Math.max(1, deadlineMs - loop.clock().nowMs());
        }

        final void attempt() {
            retry = null;
            if (!open.contains(this)) {
                return;
            }
            ManagedChannel channel = controller.get();
            if (channel == null) {
                retryLater();
                return;
            }
            isSent = true;
            send(channel, leftMs());
        }

        final void retryLater() {
            isSent = false;
            retry = loop.schedule(RETRY_MS, this::attempt);
        }

        void failed(RemoteError failure) {
            if (isTerminal(failure)) {
                finish(failure.code(), failure.message());
            } else {
                retryLater();
            }
        }

        final void finish(ErrorCode error, String message) {
            if (remove()) {
                end(error, message);
            }
        }

        /** Removes the call and cancels its timers. Returns false if it has already ended. */
        final boolean remove() {
            if (!open.remove(this)) {
                return false;
            }
            deadline.cancel();
            if (retry != null) {
                retry.cancel();
            }
            return true;
        }

        final <T> StreamObserver<T> onLoop(Consumer<T> onResponse) {
            return new StreamObserver<>() {
                @Override
                public void onNext(T response) {
                    loop.execute(() -> onResponse.accept(response));
                }

                @Override
                public void onError(Throwable failure) {
                    loop.execute(() -> failed(GrpcErrors.of(failure)));
                }

                @Override
                public void onCompleted() {
                    // onNext has already handled the response.
                }
            };
        }
    }

    BrokerToControllerSender(
            EventLoop loop, MetadataImageTracker imageTracker, Supplier<ManagedChannel> controller, long timeoutMs) {
        this.loop = loop;
        this.imageTracker = imageTracker;
        this.controller = controller;
        this.timeoutMs = timeoutMs;
    }

    private final class Submission extends Call {
        private final SubmitRequest request;
        private final CompletableFuture<MetadataCommandReply> outcome;

        Submission(SubmitRequest request, CompletableFuture<MetadataCommandReply> outcome, long allowedMs) {
            super(allowedMs);
            this.request = request;
            this.outcome = outcome;
        }

        @Override
        void send(Channel channel, long leftMs) {
            stub(channel, leftMs).submit(request, onLoop(this::onResponse));
        }

        private void onResponse(SubmitResponse response) {
            MetadataCommandReply reply;
            try {
                reply = MetadataReplyCodec.fromBytes(response.getReply().toByteArray());
            } catch (IllegalArgumentException | UnknownMetadataFormatException malformed) {
                String why = "the controller's response is invalid: " + malformed.getMessage();
                finish(ErrorCode.OUTCOME_UNKNOWN, why);
                return;
            }
            if (isNothingDone(reply.error())) {
                retryLater();
            } else {
                imageTracker.whenCaughtUp(response.getIndex(), () -> {
                    if (remove()) {
                        outcome.complete(reply);
                    }
                });
            }
        }

        @Override
        boolean isTerminal(RemoteError failure) {
            return !isNothingDone(failure.code());
        }

        @Override
        void end(ErrorCode error, String message) {
            // A call that broke off may have been carried out.
            boolean isUnknown = error == ErrorCode.UNAVAILABLE || error == ErrorCode.REQUEST_TIMED_OUT;
            outcome.complete(MetadataCommandReply.refused(isUnknown ? ErrorCode.OUTCOME_UNKNOWN : error, message));
        }
    }

    private final class Barrier extends Call {
        private final BarrierRequest request;
        private final CompletableFuture<Long> outcome;

        Barrier(BarrierRequest request, CompletableFuture<Long> outcome) {
            super(timeoutMs);
            this.request = request;
            this.outcome = outcome;
        }

        @Override
        void send(Channel channel, long leftMs) {
            stub(channel, leftMs).barrier(request, onLoop(this::onResponse));
        }

        private void onResponse(BarrierResponse response) {
            imageTracker.whenCaughtUp(response.getIndex(), () -> {
                if (remove()) {
                    outcome.complete(response.getIndex());
                }
            });
        }

        @Override
        boolean isTerminal(RemoteError failure) {
            return failure.code() == ErrorCode.CLUSTER_ID_MISMATCH;
        }

        @Override
        void end(ErrorCode error, String message) {
            outcome.completeExceptionally(GrpcErrors.exception(error, message, Map.of()));
        }
    }

    private final class VoterChange extends Call {
        private final ChangeVotersRequest request;
        private final CompletableFuture<ChangeVotersResponse> outcome;
        private boolean isRepeated;

        VoterChange(ChangeVotersRequest request, CompletableFuture<ChangeVotersResponse> outcome) {
            super(request.getTimeoutMs());
            this.request = request;
            this.outcome = outcome;
        }

        @Override
        void send(Channel channel, long leftMs) {
            QuorumServiceGrpc.newStub(channel)
                    .withDeadlineAfter(leftMs, TimeUnit.MILLISECONDS)
                    .changeVoters(
                            request.toBuilder()
                                    .setTimeoutMs(workMs(leftMs))
                                    .setIsRepeated(isRepeated)
                                    .build(),
                            onLoop(this::onResponse));
        }

        /**
         * Returns the controller's timeout. It is shorter than the call's, so that the outcome can still be reported.
         */
        private static int workMs(long leftMs) {
            return (int) Math.max(1, leftMs - Math.min(RESPONSE_MARGIN_MS_MAX, leftMs / 4));
        }

        private void onResponse(ChangeVotersResponse response) {
            if (remove()) {
                outcome.complete(response);
            }
        }

        /**
         * Retries after an early {@code OUTCOME_UNKNOWN}: that controller was deposed, and its successor knows the
         * outcome.
         */
        @Override
        void failed(RemoteError failure) {
            if (failure.code() == ErrorCode.OUTCOME_UNKNOWN && leftMs() > RESPONSE_MARGIN_MS_MAX) {
                isRepeated = true;
                retryLater();
            } else if (isRepeated && failure.code() == ErrorCode.VOTER_CHANGE_IN_PROGRESS) {
                retryLater();
            } else {
                super.failed(failure);
            }
        }

        @Override
        boolean isTerminal(RemoteError failure) {
            return !isNothingDone(failure.code());
        }

        @Override
        void end(ErrorCode error, String message) {
            // An interrupted call may have taken effect, so the caller checks the quorum before it retries.
            boolean isUnknown = error == ErrorCode.UNAVAILABLE
                    || error == ErrorCode.REQUEST_TIMED_OUT
                    || (isRepeated && error == ErrorCode.CONTROLLER_UNAVAILABLE);
            outcome.completeExceptionally(
                    GrpcErrors.exception(isUnknown ? ErrorCode.OUTCOME_UNKNOWN : error, message, Map.of()));
        }
    }

    private static ControllerServiceGrpc.ControllerServiceStub stub(Channel channel, long leftMs) {
        return ControllerServiceGrpc.newStub(channel).withDeadlineAfter(leftMs, TimeUnit.MILLISECONDS);
    }

    private static boolean isNothingDone(ErrorCode error) {
        return error == ErrorCode.NOT_CONTROLLER || error == ErrorCode.CONTROLLER_UNAVAILABLE;
    }

    CompletableFuture<MetadataCommandReply> submit(MetadataCommand command, String clusterId, long allowedMs) {
        CompletableFuture<MetadataCommandReply> outcome = new CompletableFuture<>();
        ByteString bytes = UnsafeByteOperations.unsafeWrap(MetadataCommandCodec.toBytes(command));
        SubmitRequest request = SubmitRequest.newBuilder()
                .setClusterId(clusterId)
                .setCommand(bytes)
                .build();
        if (!loop.tryExecute(() -> new Submission(request, outcome, allowedMs).begin())) {
            outcome.complete(MetadataCommandReply.refused(ErrorCode.BUSY, "the metadata loop is overloaded"));
        }
        return outcome;
    }

    /** Starts a metadata barrier. Must be called on the loop; other threads use {@link MetadataBarrierBatcher}. */
    CompletableFuture<Long> barrier(String clusterId) {
        CompletableFuture<Long> outcome = new CompletableFuture<>();
        new Barrier(BarrierRequest.newBuilder().setClusterId(clusterId).build(), outcome).begin();
        return outcome;
    }

    /** Sends a voter change, with the timeout given in the request. */
    CompletableFuture<ChangeVotersResponse> changeVoters(ChangeVotersRequest request) {
        CompletableFuture<ChangeVotersResponse> outcome = new CompletableFuture<>();
        if (!loop.tryExecute(() -> new VoterChange(request, outcome).begin())) {
            outcome.completeExceptionally(GrpcErrors.exception(ErrorCode.BUSY, "the metadata loop is overloaded"));
        }
        return outcome;
    }

    /** Retries all waiting calls at once, because a controller is now available. */
    void controllerChanged() {
        for (Call call : List.copyOf(open)) {
            if (call.retry != null) {
                call.retry.cancel();
                call.attempt();
            }
        }
    }

    void close() {
        isClosed = true;
        for (Call call : List.copyOf(open)) {
            call.finish(ErrorCode.UNAVAILABLE, "the broker is stopping");
        }
    }
}
