/**
 * The batches that consumers have read from segment files lately, verified and ready for a socket.
 * {@link io.lograft.broker.log.cache.SegmentReadCache} is one for the whole broker, and safe for use by several
 * threads. It knows nothing of logs or files: the reader names the origin of the bytes, and verifies them.
 */
package io.lograft.broker.log.cache;
