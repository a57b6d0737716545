package io.lograft.broker.log;

import io.lograft.broker.log.state.AbortedTransaction;
import java.util.List;

/**
 * Batches with what a reader needs to skip the aborted ones, both from the same moment.
 *
 * @param aborted the transactions that have a batch or their marker among the offsets read, or span them; in the order
 *     of their markers
 */
public record CommittedRead(LogRead read, List<AbortedTransaction> aborted) {}
