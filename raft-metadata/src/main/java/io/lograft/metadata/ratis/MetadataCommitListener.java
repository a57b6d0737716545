package io.lograft.metadata.ratis;

import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import java.util.List;

/**
 * A callback that receives each committed metadata change, in order, as this member of the Raft quorum applies it. It
 * runs on the apply thread of Ratis (the Raft library), and must not block.
 */
public interface MetadataCommitListener {

    /**
     * Called after a command has changed the metadata.
     *
     * @param index the log index of the command, and of the new image
     * @param previousIndex the index of the previous image
     * @param image the state after the change
     */
    void onCommitted(long index, long previousIndex, List<MetadataRecord> records, ClusterImage image);

    /** The state was replaced as a whole: at the start, and when a checkpoint of another voter was installed. */
    void onImage(ClusterImage image);
}
