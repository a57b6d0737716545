package io.lograft.broker.replica.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.stub.ServerCallStreamObserver;
import io.lograft.broker.replica.ReplicationStreamKind;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.FollowRefused;
import io.lograft.proto.v1.Following;
import io.lograft.proto.v1.ReplicaAppend;
import io.lograft.proto.v1.ReplicateResponse;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * The leader's end of a replication stream that a follower's broker has opened. Partition loops add messages, and
 * {@link #flush} sends them together. Thread-safe.
 */
public final class ReplicationStreamToFollower implements FlushableMessageStream {
    private static final int MESSAGE_BYTES_AIM = 1 << 20;

    private final long id;
    private final BrokerId follower;
    private final long followerBrokerEpoch;
    private final ReplicationStreamKind kind;
    private final ServerCallStreamObserver<ReplicateResponse> observer;
    private final Set<PartitionId> followed = new HashSet<>();
    private final Set<PartitionId> blocked = new HashSet<>();
    private volatile CatchUpRateGrant grant = CatchUpRateGrant.NONE;

    @GuardedBy("this")
    private ReplicateResponse.Builder collected = ReplicateResponse.newBuilder();

    @GuardedBy("this")
    private int collectedBytes;

    @GuardedBy("this")
    private int collectedMessages;

    @GuardedBy("this")
    private boolean isClosed;

    ReplicationStreamToFollower(
            long id,
            BrokerId follower,
            long followerBrokerEpoch,
            ReplicationStreamKind kind,
            ServerCallStreamObserver<ReplicateResponse> observer) {
        this.id = id;
        this.follower = follower;
        this.followerBrokerEpoch = followerBrokerEpoch;
        this.kind = kind;
        this.observer = observer;
    }

    public long id() {
        return id;
    }

    public BrokerId follower() {
        return follower;
    }

    long followerBrokerEpoch() {
        return followerBrokerEpoch;
    }

    public ReplicationStreamKind kind() {
        return kind;
    }

    /** Returns the catch-up rate that the follower's broker has granted. */
    public CatchUpRateGrant grant() {
        return grant;
    }

    void granted(CatchUpRateGrant newest) {
        grant = newest;
    }

    /**
     * Returns true if the stream accepts more messages. Otherwise the partition gets a {@code FollowerStreamReady}
     * event once it does.
     */
    public synchronized boolean isReadyFor(PartitionId partition) {
        if (isClosed) {
            return false;
        }
        if (observer.isReady() && collectedBytes < MESSAGE_BYTES_AIM) {
            return true;
        }
        blocked.add(partition);
        return false;
    }

    /** Adds an append. A large one is sent in a separate message, to stay within the message size limit. */
    public synchronized void add(ReplicaAppend append) {
        if (append.getRecords().size() >= MESSAGE_BYTES_AIM) {
            flush();
        }
        collected.addAppends(append);
        added(append.getRecords().size());
    }

    /** Adds the acceptance of a Follow. */
    public synchronized void add(Following following) {
        collected.addFollowings(following);
        added(following.getSerializedSize());
    }

    /** Adds the refusal of a Follow. */
    public synchronized void add(FollowRefused refusal) {
        collected.addRefusals(refusal);
        added(0);
    }

    @GuardedBy("this")
    private void added(int bytes) {
        collectedMessages++;
        collectedBytes += bytes;
        if (collectedBytes >= MESSAGE_BYTES_AIM) {
            flush();
        }
    }

    @Override
    public synchronized void flush() {
        if (collectedMessages == 0) {
            return;
        }
        ReplicateResponse message = collected.build();
        collected = ReplicateResponse.newBuilder();
        collectedBytes = 0;
        collectedMessages = 0;
        if (!isClosed && !observer.isCancelled()) {
            observer.onNext(message);
        }
    }

    /** Tells the follower that its Hello was accepted. */
    synchronized void accept() {
        observer.onNext(ReplicateResponse.getDefaultInstance());
    }

    synchronized void follows(PartitionId partition) {
        followed.add(partition);
    }

    synchronized void forget(PartitionId partition) {
        followed.remove(partition);
    }

    /** Removes and returns the partitions that wait for the stream to become ready. */
    synchronized Set<PartitionId> takeBlocked() {
        Set<PartitionId> taken = new TreeSet<>(blocked);
        blocked.clear();
        return taken;
    }

    /** Ends the stream for good; returns the partitions that followed on it, the first time only. */
    synchronized Set<PartitionId> close() {
        isClosed = true;
        Set<PartitionId> taken = new TreeSet<>(followed);
        followed.clear();
        return taken;
    }
}
