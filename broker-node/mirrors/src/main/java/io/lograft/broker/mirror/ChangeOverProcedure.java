package io.lograft.broker.mirror;

import io.lograft.metadata.image.ClusterImage;

/**
 * The common interface of the state machines for a mirror's promotion or failover ({@link MirrorChangeOverCore}) and for
 * its rollback ({@link MirrorChangeOverUndoCore}). Each state machine requests one action at a time, and waits for its
 * result.
 */
public interface ChangeOverProcedure {

    /**
     * Takes the result of the last effect, and returns the next. The image includes every change that was reported as
     * done.
     */
    MirrorChangeOverEffect on(MirrorChangeOverEvent event, ClusterImage image, long nowMs);
}
