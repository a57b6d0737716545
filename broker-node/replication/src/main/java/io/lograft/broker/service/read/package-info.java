/**
 * Reading partitions for the clients of every protocol. A front opens a
 * {@link io.lograft.broker.service.read.PartitionFetchCursor} at the
 * {@link io.lograft.broker.service.read.PartitionFetchCursorFactory}, and keeps only framing, credit and sessions for
 * itself.
 */
package io.lograft.broker.service.read;
