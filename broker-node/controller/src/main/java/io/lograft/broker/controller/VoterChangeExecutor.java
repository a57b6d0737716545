package io.lograft.broker.controller;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.QuorumStatus;
import io.lograft.metadata.ratis.Voter;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.PrepareVoterRequest;
import io.lograft.proto.v1.PrepareVoterResponse;
import io.lograft.proto.v1.QuorumServiceGrpc;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.RemoteError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds and removes voters of the metadata quorum, and transfers its leadership, one change at a time.
 * {@link VoterChangeValidator} validates each change, and each ends within its timeout. Owned by: controller loop,
 * which also runs the callbacks.
 */
final class VoterChangeExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(VoterChangeExecutor.class);
    private static final long PREPARE_MS_MAX = 15_000;
    private static final long POLL_MS = 50;
    private static final long FIRST_RESPONSES_MS_MAX = 2_000;
    /**
     * A leadership transfer fails if the successor pauses. It is retried only a few times, because the quorum accepts
     * no commands meanwhile.
     */
    private static final Tries TRANSFER_TRIES = new Tries(3, 0);

    /** A try lasts as long as the new voter answers, so these are used up only by a minute or so of silence. */
    private static final Tries ADD_TRIES = new Tries(5, 500);

    private final EventLoop loop;
    private final BrokerId self;
    private final Function<BrokerId, Optional<ManagedChannel>> channels;
    private final Supplier<ClusterImage> image;
    private boolean isBusy;

    VoterChangeExecutor(
            BrokerId self,
            EventLoop loop,
            Function<BrokerId, Optional<ManagedChannel>> channels,
            Supplier<ClusterImage> image) {
        this.self = self;
        this.loop = loop;
        this.channels = channels;
        this.image = image;
    }

    /** Makes the broker a voter. */
    void add(MetadataQuorumAccess quorum, BrokerId broker, long timeoutMs, Consumer<MetadataCommandReply> done) {
        Rule rule = status -> VoterChangeValidator.refuseAdding(broker, status, image.get());
        begin(quorum, rule, ADD_TRIES, timeoutMs, done, adding(quorum, broker, Optional.empty()));
    }

    /**
     * Moves one broker's vote to another in a single change, so the quorum never has an even size. For this broker's
     * vote, it only transfers the leadership, and the caller must retry on the new controller.
     */
    void move(
            MetadataQuorumAccess quorum,
            BrokerId from,
            BrokerId to,
            long timeoutMs,
            Consumer<MetadataCommandReply> done) {
        Rule rule = status -> VoterChangeValidator.refuseRemoving(from, status)
                .or(() -> VoterChangeValidator.refuseAdding(to, status, image.get()));
        if (from.equals(self)) {
            begin(
                    quorum,
                    rule,
                    TRANSFER_TRIES,
                    timeoutMs,
                    done,
                    (status, leftMs, finish) -> leave(quorum, leftMs, finish));
        } else {
            begin(quorum, rule, ADD_TRIES, timeoutMs, done, adding(quorum, to, Optional.of(from)));
        }
    }

    private Step adding(MetadataQuorumAccess quorum, BrokerId broker, Optional<BrokerId> inPlaceOf) {
        return (status, leftMs, finish) -> {
            long deadlineMs = loop.clock().nowMs() + leftMs;
            LOG.info("broker {} is being added to the voters", broker);
            prepare(broker, quorum.formation(), Math.min(leftMs, PREPARE_MS_MAX), new Prepared() {
                @Override
                public void ready(Voter voter) {
                    VoterSet present = quorum.voters();
                    List<Voter> wanted = new ArrayList<>(present.voters());
                    wanted.removeIf(other ->
                            inPlaceOf.equals(Optional.of(other.address().broker())));
                    wanted.add(voter);
                    change(quorum, present, wanted, deadlineMs, finish);
                }

                @Override
                public void failed(RemoteError failure) {
                    ErrorCode code = codeOf(failure);
                    String advice = code == ErrorCode.VOTER_NOT_CAUGHT_UP ? "; try again" : "";
                    finish.accept(MetadataCommandReply.refused(
                            code, "broker " + broker + " could not get ready to vote: " + failure.message() + advice));
                }
            });
        };
    }

    private static ErrorCode codeOf(RemoteError failure) {
        return switch (failure.code()) {
            case UNAVAILABLE, REQUEST_TIMED_OUT, BUSY -> ErrorCode.VOTER_NOT_CAUGHT_UP;
            default -> failure.code();
        };
    }

    /**
     * Removes a voter. For this broker, it only transfers the leadership, and the caller must retry on the new
     * controller.
     */
    void remove(MetadataQuorumAccess quorum, BrokerId broker, long timeoutMs, Consumer<MetadataCommandReply> done) {
        Rule rule = status -> VoterChangeValidator.refuseRemoving(broker, status);
        if (broker.equals(self)) {
            begin(
                    quorum,
                    rule,
                    TRANSFER_TRIES,
                    timeoutMs,
                    done,
                    (status, leftMs, finish) -> leave(quorum, leftMs, finish));
            return;
        }
        begin(quorum, rule, Tries.ONE, timeoutMs, done, (status, leftMs, finish) -> {
            LOG.info("broker {} is being removed from the voters", broker);
            VoterSet present = quorum.voters();
            List<Voter> wanted = present.voters().stream()
                    .filter(voter -> !voter.address().broker().equals(broker))
                    .toList();
            change(quorum, present, wanted, loop.clock().nowMs() + leftMs, finish);
        });
    }

    private void leave(MetadataQuorumAccess quorum, long timeoutMs, Consumer<MetadataCommandReply> finish) {
        quorum.transferLeadership(timeoutMs)
                .thenAccept(isDone -> loop.execute(() -> finish.accept(
                        isDone
                                ? MetadataCommandReply.refused(
                                        ErrorCode.NOT_CONTROLLER,
                                        "broker " + self + " has handed over, because it is being removed itself")
                                : transferFailed())));
    }

    /** Makes the voter, or any other, the controller. */
    void transfer(
            MetadataQuorumAccess quorum, Optional<BrokerId> to, long timeoutMs, Consumer<MetadataCommandReply> done) {
        if (to.filter(self::equals).isPresent()) {
            done.accept(MetadataCommandReply.OK);
            return;
        }
        Rule rule = status -> to.flatMap(broker -> VoterChangeValidator.refuseTransfer(broker, status));
        begin(quorum, rule, TRANSFER_TRIES, timeoutMs, done, (status, leftMs, finish) -> {
            CompletableFuture<MetadataCommandReply> reply = to.isPresent()
                    ? quorum.transferTo(status.of(to.get()).orElseThrow().voter(), leftMs)
                    : quorum.transferLeadership(leftMs)
                            .thenApply(isDone -> isDone ? MetadataCommandReply.OK : transferFailed());
            reply.thenAccept(outcome -> loop.execute(() -> finish.accept(outcome)));
        });
    }

    private static MetadataCommandReply transferFailed() {
        return MetadataCommandReply.refused(
                ErrorCode.VOTER_NOT_CAUGHT_UP, "no other voter that answers and has the whole log took over in time");
    }

    private interface Step {
        void run(QuorumStatus status, long leftMs, Consumer<MetadataCommandReply> finish);
    }

    private interface Rule {
        Optional<MetadataCommandReply> refusal(QuorumStatus status);
    }

    /** How often a step is tried that fails because a voter is late, and the pause before each further try. */
    private record Tries(int count, long backoffMs) {
        static final Tries ONE = new Tries(1, 0);
    }

    private void begin(
            MetadataQuorumAccess quorum,
            Rule rule,
            Tries tries,
            long timeoutMs,
            Consumer<MetadataCommandReply> done,
            Step step) {
        long nowMs = loop.clock().nowMs();
        long graceEndMs = nowMs + Math.min(FIRST_RESPONSES_MS_MAX, timeoutMs / 2);
        attempt(new Request(quorum, rule, step, graceEndMs, nowMs + timeoutMs), tries, done);
    }

    /**
     * A requested change. Until {@code graceEndMs}, it is not refused while voters have yet to respond to a new
     * controller.
     */
    private record Request(MetadataQuorumAccess quorum, Rule rule, Step step, long graceEndMs, long deadlineMs) {}

    private void attempt(Request request, Tries tries, Consumer<MetadataCommandReply> done) {
        long nowMs = loop.clock().nowMs();
        QuorumStatus status = request.quorum().status();
        Optional<MetadataCommandReply> refusal = request.rule().refusal(status);
        if (!request.quorum().isController()) {
            done.accept(MetadataCommandReply.refused(
                    ErrorCode.NOT_CONTROLLER, "broker " + self + " is not the controller any more"));
        } else if (refusal.isPresent()
                && nowMs < request.graceEndMs()
                && VoterChangeValidator.awaitsFirstResponses(status)) {
            loop.schedule(POLL_MS, () -> attempt(request, tries, done));
        } else if (refusal.isPresent()) {
            done.accept(refusal.get());
        } else if (isBusy) {
            done.accept(MetadataCommandReply.refused(
                    ErrorCode.VOTER_CHANGE_IN_PROGRESS, "another change of the voters is under way"));
        } else {
            isBusy = true;
            request.step().run(status, Math.max(1, request.deadlineMs() - nowMs), reply -> {
                isBusy = false;
                LOG.info("change of the voters: {}", reply.isOk() ? "done" : reply.error() + ": " + reply.message());
                boolean hasTime = loop.clock().nowMs() + tries.backoffMs() < request.deadlineMs();
                if (reply.error() == ErrorCode.VOTER_NOT_CAUGHT_UP && tries.count() > 1 && hasTime) {
                    Tries left = new Tries(tries.count() - 1, tries.backoffMs());
                    loop.schedule(tries.backoffMs(), () -> attempt(request, left, done));
                } else {
                    done.accept(reply);
                }
            });
        }
    }

    private void change(
            MetadataQuorumAccess quorum,
            VoterSet present,
            List<Voter> wanted,
            long deadlineMs,
            Consumer<MetadataCommandReply> finish) {
        long leftMs = Math.max(1, deadlineMs - loop.clock().nowMs());
        quorum.setVoters(present, wanted, leftMs)
                .thenAccept(reply -> loop.execute(() -> finish.accept(VoterChangeValidator.ofBegunChange(reply))));
    }

    private interface Prepared {
        void ready(Voter voter);

        void failed(RemoteError failure);
    }

    /** Handles a broker's response. It is validated like a request, so that it cannot crash this broker. */
    private static void onPrepareResponse(PrepareVoterResponse response, BrokerId broker, Prepared prepared) {
        Voter voter;
        try {
            voter = Voter.parse(response.getSelf());
        } catch (IllegalArgumentException malformed) {
            prepared.failed(new RemoteError(
                    ErrorCode.INVALID_REQUEST, "its response is invalid: " + malformed.getMessage(), Map.of()));
            return;
        }
        if (voter.address().broker().equals(broker)) {
            prepared.ready(voter);
        } else {
            prepared.failed(new RemoteError(ErrorCode.INVALID_REQUEST, "it says that it is " + voter, Map.of()));
        }
    }

    private void prepare(BrokerId broker, List<Voter> formation, long timeoutMs, Prepared prepared) {
        Optional<ManagedChannel> channel = channels.apply(broker);
        if (channel.isEmpty()) {
            prepared.failed(new RemoteError(ErrorCode.UNKNOWN_BROKER, "its address is not known", Map.of()));
            return;
        }
        channel.get().resetConnectBackoff();
        PrepareVoterRequest request = PrepareVoterRequest.newBuilder()
                .addAllFormation(VoterSetCodec.texts(formation))
                .build();
        QuorumServiceGrpc.newStub(channel.get())
                .withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS)
                // The channel may still remember the broker's former process.
                .withWaitForReady()
                .prepareVoter(request, new StreamObserver<>() {
                    private PrepareVoterResponse answer = PrepareVoterResponse.getDefaultInstance();

                    @Override
                    public void onNext(PrepareVoterResponse response) {
                        answer = response;
                    }

                    @Override
                    public void onError(Throwable failure) {
                        loop.execute(() -> prepared.failed(GrpcErrors.of(failure)));
                    }

                    @Override
                    public void onCompleted() {
                        loop.execute(() -> onPrepareResponse(answer, broker, prepared));
                    }
                });
    }
}
