/**
 * Reading partitions for the clients of every protocol. A front opens a {@link
 * io.lograft.broker.service.read.ReadCursor} at the {@link io.lograft.broker.service.read.PartitionReader}, and keeps
 * only framing, credit and sessions for itself.
 */
package io.lograft.broker.service.read;
