package io.lograft.broker.log;

import io.lograft.broker.log.state.AbortedTransaction;
import java.util.List;

/**
 * The result of a {@code read_committed} log read: the batches, and the aborted transactions to skip, from the same
 * view of the log.
 *
 * @param aborted the transactions that overlap the offsets read, in the order of their markers
 */
public record ReadCommittedResult(LogReadResult read, List<AbortedTransaction> aborted) {}
