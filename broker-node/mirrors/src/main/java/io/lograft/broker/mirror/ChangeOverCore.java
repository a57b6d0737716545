package io.lograft.broker.mirror;

import io.lograft.metadata.image.ClusterImage;

/** A procedure that has one effect in progress at a time: a {@link ChangeOver}, or its {@link ChangeOverUndo}. */
public interface ChangeOverCore {

    /** The next effect. The image has every change that the core was told is done. */
    ChangeOverEffect on(ChangeOverEvent event, ClusterImage image, long nowMs);
}
