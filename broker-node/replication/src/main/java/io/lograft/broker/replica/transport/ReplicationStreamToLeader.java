package io.lograft.broker.replica.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.stub.ClientCallStreamObserver;
import io.lograft.broker.replica.ReplicationStreamKind;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.Follow;
import io.lograft.proto.v1.FollowerAck;
import io.lograft.proto.v1.ReplicateRequest;
import io.lograft.proto.v1.Unfollow;

/**
 * The follower's end of a replication stream to a leader's broker. The follower's messages need no flow control: they
 * are small, and the leader's limit on in-flight data bounds their number. Thread-safe.
 */
public final class ReplicationStreamToLeader implements FlushableMessageStream {
    private final long id;
    private final BrokerId leader;
    private final ReplicationStreamKind kind;

    @GuardedBy("this")
    private ClientCallStreamObserver<ReplicateRequest> observer;

    @GuardedBy("this")
    private ReplicateRequest.Builder collected = ReplicateRequest.newBuilder();

    @GuardedBy("this")
    private boolean hasCollected;

    @GuardedBy("this")
    private boolean isClosed;

    ReplicationStreamToLeader(long id, BrokerId leader, ReplicationStreamKind kind) {
        this.id = id;
        this.leader = leader;
        this.kind = kind;
    }

    public long id() {
        return id;
    }

    BrokerId leader() {
        return leader;
    }

    ReplicationStreamKind kind() {
        return kind;
    }

    synchronized void attach(ClientCallStreamObserver<ReplicateRequest> requests) {
        observer = requests;
    }

    /** Adds a request to start replicating a partition. */
    public synchronized void add(Follow follow) {
        collected.addFollows(follow);
        hasCollected = true;
    }

    /** Adds an acknowledgement of a replica's progress. */
    public synchronized void add(FollowerAck ack) {
        collected.addAcks(ack);
        hasCollected = true;
    }

    /** Adds a request to stop replicating a partition. */
    public synchronized void add(Unfollow unfollow) {
        collected.addUnfollows(unfollow);
        hasCollected = true;
    }

    /** Sets the catch-up rate that the next message grants to the leader. */
    synchronized void grant(CatchUpRateGrant grant) {
        collected.setCopyBytesPerSecond(grant.bytesPerSecond()).setCopyReduction(1 - grant.share());
    }

    synchronized void greet(ReplicateRequest.Hello hello) {
        observer.onNext(ReplicateRequest.newBuilder().setHello(hello).build());
    }

    @Override
    public synchronized void flush() {
        if (!hasCollected) {
            return;
        }
        ReplicateRequest message = collected.build();
        collected = ReplicateRequest.newBuilder();
        hasCollected = false;
        if (!isClosed) {
            observer.onNext(message);
        }
    }

    /** Cancels the call, unless it has already ended. */
    synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            if (observer != null) {
                observer.cancel("the stream is no longer needed", null);
            }
        }
    }

    /** Records that the call has ended, so that nothing more is sent. */
    synchronized void ended() {
        isClosed = true;
    }
}
