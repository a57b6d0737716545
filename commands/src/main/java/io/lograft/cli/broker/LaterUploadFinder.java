package io.lograft.cli.broker;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;

/** Brings restored metadata up to date with what the cluster has uploaded to remote storage since it was saved. */
public interface LaterUploadFinder {
    /** For a command line without remote storage. */
    LaterUploadFinder MISSING = (config, saved) -> {
        throw new RequestFailedException(ErrorCode.INVALID_CONFIG, "this program has no option for remote storage");
    };

    /** The updated metadata, and what the operator is told about the update. */
    record Found(ClusterImage image, MetadataQuorumRestorer.LaterUploads uploads) {}

    /** Blocks, and changes nothing in the store. Throws {@link RequestFailedException} if the store cannot be read. */
    Found find(BrokerConfig config, ClusterImage saved);
}
