/**
 * The file system abstraction for logs: the interface {@link io.lograft.broker.log.io.FileStore}, its implementation
 * {@link io.lograft.broker.log.io.NioFileStore}, and small text files that are replaced atomically. This is the only
 * package that touches {@code java.nio.file} and {@code FileChannel}. Tests and the simulator use an in-memory store
 * that loses unsynced writes and fails on request. Both stores pass the same contract test.
 *
 * <p>Stores and files may be used from any thread; the caller coordinates the writers of a file. Uses no other Lograft
 * package.
 */
package io.lograft.broker.log.io;
