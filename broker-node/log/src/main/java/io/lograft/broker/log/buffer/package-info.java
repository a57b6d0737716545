/**
 * The write buffers of busy logs. An append is copied into memory outside the heap, and a flush thread writes many appends
 * to the segment with one call. The entry is {@link io.lograft.broker.log.buffer.BufferedLogFile}, which is the {@code .log}
 * file of every segment. {@code docs/internals/write-buffers.md} has the rules and their reasons.
 *
 * <p>A kill loses buffered appends, so they never count as flushed. {@link io.lograft.broker.log.buffer.WriteBufferPool}
 * leaves a marker file from which the next process learns that there may have been some.
 *
 * <p>Files and pools are thread-safe. Uses {@code log.io} and {@code invariant}, and knows nothing of batches or logs.
 */
package io.lograft.broker.log.buffer;
