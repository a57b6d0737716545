package io.lograft.broker.log.recovery;

/**
 * What a log directory has recorded about one of its logs.
 *
 * @param isClean true if the last process flushed and closed all logs
 * @param recoveryPoint the records below it were flushed to their segments; 0 if it is not known
 * @param highWatermark 0 if it is not known
 * @param logStartOffset -1 if it is not known
 */
public record LogCheckpoints(boolean isClean, long recoveryPoint, long highWatermark, long logStartOffset) {}
