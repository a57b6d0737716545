package io.lograft.broker.log.directory;

import io.lograft.broker.log.RecoveryPoint;

/** The offsets that a replica hands to its log directory, which keeps them for the next start. */
public record ReplicaCheckpoint(RecoveryPoint recoveryPoint, long highWatermark, long logStartOffset) {}
