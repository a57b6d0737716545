package io.lograft.broker.controller;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.SessionResponse;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Keeps the brokers' sessions supplied with the metadata, while this voter is the controller. Owned by: controller loop. */
final class ControllerSessions {
    private final BrokerId self;
    private final EventLoop loop;
    private final ControllerRuntime controller;
    private final long sessionTimeoutMs;
    private final Map<BrokerId, SessionStreamToBroker> sessions = new HashMap<>();
    private Supplier<Optional<SessionResponse>> greeting = Optional::empty;
    private SentMetadataTracker sent = new SentMetadataTracker(ClusterImage.empty());

    ControllerSessions(BrokerId self, EventLoop loop, ControllerRuntime controller, long sessionTimeoutMs) {
        this.self = self;
        this.loop = loop;
        this.controller = controller;
        this.sessionTimeoutMs = sessionTimeoutMs;
    }

    void beginTerm() {
        sent = new SentMetadataTracker(controller.image());
    }

    /** Closes all sessions, because this voter is not the controller any more. */
    void endTerm() {
        List<SessionStreamToBroker> open = List.copyOf(sessions.values());
        sessions.clear();
        open.forEach(
                peer -> peer.close(ErrorCode.NOT_CONTROLLER, "broker " + self + " is not the controller any more"));
    }

    /** Sets the message that follows each registration. To be called before anything else. */
    void greetWith(Supplier<Optional<SessionResponse>> source) {
        greeting = source;
    }

    /** Joins a stream to a registration that has just been committed. */
    void openNew(SessionStreamToBroker peer, BrokerRef ref) {
        open(peer, ref, false, -1, maxSentIndexOf(ref.id()));
    }

    /**
     * Joins a stream to an earlier registration of the same process. If the broker has metadata that this controller
     * cannot account for, either a later controller exists or the quorum has gone back. A barrier tells which.
     */
    void openAgain(SessionStreamToBroker peer, BrokerRef ref, boolean isResumed, long knownIndex) {
        MetadataQuorumAccess voting = controller.quorum();
        long maxSentIndex = maxSentIndexOf(ref.id());
        if (voting == null || maxSentIndex == 0 || knownIndex <= maxSentIndex) {
            open(peer, ref, isResumed, knownIndex, 0);
            return;
        }
        voting.barrier()
                .whenComplete((index, failure) -> loop.execute(() -> {
                    boolean isStillRegistered = controller
                            .image()
                            .broker(ref.id())
                            .map(BrokerImage::ref)
                            .equals(Optional.of(ref));
                    if (failure == null && isStillRegistered) {
                        open(peer, ref, isResumed, knownIndex, maxSentIndexOf(ref.id()));
                    } else {
                        peer.close(ErrorCode.NOT_CONTROLLER, "broker " + self + " cannot confirm this session");
                    }
                }));
    }

    /** Returns 0 while the former controller may be of a build that passes on its successor's changes. */
    private long maxSentIndexOf(BrokerId broker) {
        return controller.image().supports(Feature.SENT_INDEXES) ? sent.maxIndexOf(broker, controller.image()) : 0;
    }

    private void open(
            SessionStreamToBroker peer, BrokerRef ref, boolean isResumed, long knownIndex, long maxSentIndex) {
        if (peer.isClosed()) {
            return;
        }
        if (!controller.isLeading()) {
            peer.close(ErrorCode.NOT_CONTROLLER, "broker " + self + " is not the controller any more");
            return;
        }
        SessionStreamToBroker old = sessions.put(ref.id(), peer);
        if (old != null && old != peer) {
            old.close(
                    old.ref().equals(ref) ? ErrorCode.UNAVAILABLE : ErrorCode.STALE_BROKER_EPOCH,
                    "broker " + ref.id() + " has opened another session");
        }
        controller.liveness().sessionOpened(ref);
        // A broker that is ahead stops without taking an image, and must get the same answer at its next start.
        if (maxSentIndex == 0 || knownIndex <= maxSentIndex) {
            sent.served(ref.id());
        }
        peer.registered(
                ref,
                SessionResponse.Registered.newBuilder()
                        .setClusterId(controller.image().clusterId())
                        .setControllerId(self.value())
                        .setControllerTerm(controller.term())
                        .setBrokerEpoch(ref.epoch())
                        .setResumed(isResumed)
                        .setMaxSentIndex(maxSentIndex)
                        .setSessionTimeoutMs((int) sessionTimeoutMs)
                        .build());
        greeting.get().ifPresent(peer::send);
        peer.sendImage(controller.image(), isResumed ? knownIndex : -1);
        // At once, so that the cluster has its version before its last broker is ready.
        controller.versions().raiseOrWait();
    }

    /** Forgets a session whose stream is gone. */
    void streamBroke(SessionStreamToBroker peer) {
        peer.ended();
        if (peer.ref() != null && sessions.remove(peer.ref().id(), peer)) {
            controller.liveness().sessionBroke(peer.ref());
        }
    }

    /** Sends the records of one committed entry to all sessions. */
    void sendChange(long index, long previousIndex, List<MetadataRecord> records) {
        if (sessions.isEmpty() || !controller.isLeading()) {
            return;
        }
        SessionResponse.Change.Builder change =
                SessionResponse.Change.newBuilder().setIndex(index).setPreviousIndex(previousIndex);
        records.forEach(record -> change.addRecords(SessionStreamToBroker.encode(record)));
        SessionResponse message = SessionResponse.newBuilder().setChange(change).build();
        sessions.values().forEach(peer -> peer.sendChange(message, index));
    }

    /** Sends a whole image to all sessions, which have an older state. */
    void sendImage(ClusterImage whole) {
        if (controller.isLeading()) {
            sessions.values().forEach(peer -> peer.sendImage(whole, -1));
        }
    }

    /** Sends to all sessions. */
    void broadcast(SessionResponse message) {
        sessions.values().forEach(peer -> peer.send(message));
    }

    /** Returns the brokers that have a session. */
    Set<BrokerId> brokers() {
        return Collections.unmodifiableSet(sessions.keySet());
    }

    /** The last metadata version that each broker with a session knows. */
    Map<BrokerId, Integer> knownVersions() {
        Map<BrokerId, Integer> known = new HashMap<>();
        sessions.forEach((broker, peer) -> known.put(broker, peer.metadataVersion()));
        return known;
    }

    /** Returns a broker with a session that does not want the metadata version to rise by itself. */
    Optional<BrokerId> versionHolder() {
        return sessions.keySet().stream()
                .filter(broker -> sessions.get(broker).holdsMetadataVersion())
                .min(Comparator.naturalOrder());
    }
}
