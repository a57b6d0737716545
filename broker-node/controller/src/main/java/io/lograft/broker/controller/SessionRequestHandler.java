package io.lograft.broker.controller;

import com.google.protobuf.ByteString;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.command.HandOverRequest;
import io.lograft.metadata.command.IsrProposal;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.SessionRequest;
import io.lograft.proto.v1.SessionResponse;
import io.lograft.wire.ErrorCodes;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the requests that a registered broker sends in its session. Owned by: controller loop. */
final class SessionRequestHandler {
    private static final Logger LOG = LoggerFactory.getLogger(SessionRequestHandler.class);
    private static final int UNFENCE_RETRY_MS = 500;

    private final EventLoop loop;
    private final ControllerRuntime controller;
    private final ControllerCommandBatcher<IsrProposal> proposals;
    private final ControllerCommandBatcher<HandOverRequest> leadershipTransfers;

    SessionRequestHandler(EventLoop loop, ControllerRuntime controller) {
        this.loop = loop;
        this.controller = controller;
        this.proposals = ControllerCommandBatcher.of(
                loop,
                IsrProposal::partition,
                MetadataCommand.AlterIsr::new,
                controller::submit,
                SessionStreamToBroker::refuseProposal);
        this.leadershipTransfers = ControllerCommandBatcher.of(
                loop,
                HandOverRequest::partition,
                MetadataCommand.HandOverLeadership::new,
                controller::submit,
                (peer, request, reply) -> LOG.info("refused: {}", reply.message()));
    }

    /** Serves one request. Throws if the command in it is malformed, or of another kind than the request says. */
    void handle(SessionStreamToBroker peer, SessionRequest request) {
        controller.liveness().messageReceived(peer.ref());
        switch (request.getMessageCase()) {
            case HEARTBEAT -> heartbeat(peer, request.getHeartbeat());
            case ISR_PROPOSALS ->
                proposals.add(peer, ((MetadataCommand.AlterIsr) decode(request.getIsrProposals())).proposals());
            case UNFENCE -> unfence(peer, (MetadataCommand.UnfenceBroker) decode(request.getUnfence()));
            case DRAIN -> drain(peer);
            case HAND_OVER ->
                requestLeadershipTransfer(peer, (MetadataCommand.HandOverLeadership) decode(request.getHandOver()));
            case REGISTER, MESSAGE_NOT_SET -> {}
        }
    }

    /** Drops the requests that are not submitted yet, because this voter is not the controller any more. */
    void endTerm() {
        proposals.clear();
        leadershipTransfers.clear();
    }

    private static MetadataCommand decode(ByteString bytes) {
        return MetadataCommandCodec.fromBytes(bytes.toByteArray());
    }

    private void heartbeat(SessionStreamToBroker peer, SessionRequest.Heartbeat heartbeat) {
        long nowMs = loop.clock().nowMs();
        controller.clocks().record(peer.ref().id(), heartbeat.getWallMs(), nowMs);
        peer.send(SessionResponse.newBuilder()
                .setBeat(SessionResponse.Beat.newBuilder()
                        .setIndex(controller.image().index())
                        .setWallMs(loop.clock().wallMs())
                        .setAgreedWallMs(controller.clocks().agreedWallMs(nowMs)))
                .build());
        controller.health().report(peer.ref(), heartbeat.getVitals());
        controller.conflicts().heartbeat(peer.ref().id(), heartbeat);
    }

    /** Queues a broker's requests to transfer partition leaderships. Requests in another broker's name are dropped. */
    private void requestLeadershipTransfer(SessionStreamToBroker peer, MetadataCommand.HandOverLeadership command) {
        List<HandOverRequest> own = command.requests().stream()
                .filter(request -> request.leader().equals(peer.ref()))
                .toList();
        LOG.info("broker {} asks that others lead {} of its partitions", peer.ref(), own.size());
        leadershipTransfers.add(peer, own);
    }

    private void unfence(SessionStreamToBroker peer, MetadataCommand.UnfenceBroker command) {
        long delayMs = controller.liveness().unfenceDelayMs(peer.ref().id());
        if (delayMs > 0) {
            refuseUnfence(peer, ErrorCode.BUSY, "it has reconnected too often recently", (int) delayMs);
            return;
        }
        controller
                .submit(command)
                .thenAccept(reply -> loop.execute(() -> {
                    if (!reply.isOk()) {
                        refuseUnfence(peer, reply.error(), reply.message(), UNFENCE_RETRY_MS);
                    }
                }));
    }

    private static void refuseUnfence(SessionStreamToBroker peer, ErrorCode error, String message, int retryAfterMs) {
        peer.send(SessionResponse.newBuilder()
                .setUnfenceRefused(SessionResponse.UnfenceRefused.newBuilder()
                        .setFailure(ErrorCodes.failure(error, message))
                        .setRetryAfterMs(retryAfterMs))
                .build());
    }

    private void drain(SessionStreamToBroker peer) {
        LOG.info("broker {} is about to stop", peer.ref());
        controller.submitOrWarn(MetadataCommand.DrainBroker.forShutdown(peer.ref()));
    }
}
