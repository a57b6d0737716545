package io.lograft.metadata.ratis;

import java.util.concurrent.CompletableFuture;

/**
 * Is notified when this voter becomes or stops being the controller, and when the set of voters changes. Gains and
 * losses of leadership strictly alternate. All methods except {@link #serverStopped} and {@link #restartNeeded} are called on one thread. None may
 * block.
 */
public interface RaftLeadershipListener {

    /**
     * Completes with whether most of these voters run a build that can follow a raise of old metadata. An older build would
     * acknowledge that entry, and then fail on it at each start.
     */
    CompletableFuture<Boolean> isMajorityUpgraded(VoterSet voters);

    /** This voter leads under the term, has applied all that precedes it, and the cluster has its id. */
    void becameController(long term);

    /** Called when this voter is no longer the controller, possibly some time after it was deposed. */
    void lostController();

    /**
     * Called on the controller with the current voters, when no voter change is in progress. Also called just before
     * {@link #becameController}.
     */
    void votersChanged(VoterSet voters);

    /**
     * Called when the Raft server has stopped itself, because this voter was removed from the quorum or its process was
     * paused for too long. Called at most once, on any thread.
     */
    void serverStopped();

    /**
     * Called when a file of this voter is damaged or could not be written for lack of a resource, after it has handed over the leadership. The listener is to close
     * the quorum and start it again, which repairs the files. Called at most once, on any thread.
     */
    void restartNeeded();
}
