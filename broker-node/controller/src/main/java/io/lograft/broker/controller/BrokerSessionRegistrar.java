package io.lograft.broker.controller;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.model.AddressText;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.ProbeResponse;
import io.lograft.proto.v1.SessionRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Handles a broker's registration request on the controller: it registers a new broker process, or resumes the session
 * of a known one. If another process still seems to hold the requested broker id, the controller probes that process's
 * address. The newcomer gets the id only if the old process turns out to be gone. Owned by: controller loop.
 */
final class BrokerSessionRegistrar {
    private final ControllerRuntime runtime;
    private final EventLoop loop;
    private final ControllerToBrokerProbe probe;
    private final MetadataQuorumClient quorum;

    BrokerSessionRegistrar(
            ControllerRuntime runtime, EventLoop loop, ControllerToBrokerProbe probe, MetadataQuorumClient quorum) {
        this.runtime = runtime;
        this.loop = loop;
        this.probe = probe;
        this.quorum = quorum;
    }

    /** A validated registration request. */
    private record PendingRegistration(
            SessionStreamToBroker peer,
            SessionRequest.Register request,
            UUID incarnation,
            List<DirectoryId> directories) {}

    /** Handles a session's first message. Throws {@code IllegalArgumentException} if it is malformed. */
    void register(SessionStreamToBroker peer, SessionRequest.Register request) {
        String clusterId = runtime.image().clusterId();
        if (!request.getClusterId().isEmpty() && !request.getClusterId().equals(clusterId)) {
            peer.close(
                    ErrorCode.CLUSTER_ID_MISMATCH,
                    "broker " + request.getBrokerId() + " at " + AddressText.of(request.getHost(), request.getPort())
                            + " has directories of cluster " + request.getClusterId() + ", but the controller, "
                            + runtime.describeSelf() + ", is of cluster " + clusterId
                            + "; check log.dirs, metadata.dir and metadata.voters, and that their disks are mounted."
                            + " Only if all voters have lost their metadata for good, run lograft metadata recover");
            return;
        }
        int version = request.getMetadataVersion();
        if (version < runtime.image().metadataVersion()) {
            peer.close(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "the cluster has metadata version " + runtime.image().metadataVersion() + ", broker "
                            + request.getBrokerId() + " at " + request.getHost() + ":" + request.getPort()
                            + " supports only versions up to " + version + ": start it with a later build of Lograft");
            return;
        }
        peer.recordVersion(request);
        BrokerId id = new BrokerId(request.getBrokerId());
        UUID incarnation = uuid(request.getIncarnationId().asReadOnlyByteBuffer());
        List<DirectoryId> directories =
                request.getDirectoryIdsList().stream().map(DirectoryId::parse).toList();
        PendingRegistration pending = new PendingRegistration(peer, request, incarnation, directories);
        Optional<BrokerImage> known = runtime.image().broker(id);
        boolean isSameProcess =
                known.filter(broker -> broker.incarnation().equals(incarnation)).isPresent();
        if (isSameProcess) {
            runtime.sessions()
                    .openAgain(peer, known.get().ref(), request.getBrokerEpoch() != 0, request.getKnownIndex());
            return;
        }
        if (request.getBrokerEpoch() != 0) {
            peer.close(
                    ErrorCode.STALE_BROKER_EPOCH,
                    "broker " + id + " registered under epoch " + request.getBrokerEpoch()
                            + ", another process has registered since"
                            + known.map(broker -> " under " + broker.epoch() + " at " + broker.address())
                                    .orElse(""));
            return;
        }
        if (runtime.liveness().holder(id) == BrokerLivenessTracker.Holder.NONE) {
            submit(pending, false);
        } else {
            BrokerImage holder = known.orElseThrow();
            probe.probe(id, result -> probed(pending, holder, result.responseIfAny()));
        }
    }

    private void probed(PendingRegistration pending, BrokerImage holder, Optional<ProbeResponse> response) {
        SessionRequest.Register request = pending.request();
        boolean isOther = response.isPresent()
                && !uuid(response.get().getIncarnationId().asReadOnlyByteBuffer())
                        .equals(holder.incarnation());
        // A holder whose stream is open and that is merely slow to answer is alive; only another process in its place
        // shows that it is gone. Without a stream, silence does, too.
        boolean isAlive =
                response.isPresent() || runtime.liveness().holder(holder.id()) == BrokerLivenessTracker.Holder.LIVE;
        if (isAlive && !isOther) {
            pending.peer()
                    .close(
                            ErrorCode.DUPLICATE_BROKER_ID,
                            "broker id " + request.getBrokerId() + " is in use by a live broker at " + holder.address()
                                    + "; the broker at " + AddressText.of(request.getHost(), request.getPort())
                                    + " needs another broker.id");
        } else {
            submit(pending, true);
        }
    }

    private void submit(PendingRegistration pending, boolean replaceLive) {
        SessionRequest.Register request = pending.request();
        MetadataCommand command = new MetadataCommand.RegisterBroker(
                new BrokerId(request.getBrokerId()),
                pending.incarnation(),
                request.getClusterId(),
                new BrokerAddress(request.getHost(), request.getPort(), request.getRaft()),
                pending.directories(),
                !request.getHasOfflineDirectories(),
                replaceLive);
        quorum.submit(command).thenAccept(reply -> loop.execute(() -> onReply(pending.peer(), request, reply)));
    }

    private void onReply(SessionStreamToBroker peer, SessionRequest.Register request, MetadataCommandReply reply) {
        if (reply.result() instanceof MetadataCommandReply.Registered registered) {
            BrokerRef ref = new BrokerRef(new BrokerId(request.getBrokerId()), registered.brokerEpoch());
            runtime.sessions().openNew(peer, ref);
        } else {
            peer.close(reply.error(), reply.message());
        }
    }

    private static UUID uuid(ByteBuffer bytes) {
        return bytes.remaining() == 16 ? new UUID(bytes.getLong(), bytes.getLong()) : new UUID(0, 0);
    }
}
