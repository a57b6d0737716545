/**
 * Operator diagnostics for remote storage. {@link io.lograft.broker.remote.inspect.RemoteStorageStatusReporter} reports
 * its status, {@link io.lograft.broker.remote.inspect.ObjectStoreProbe} tests a broker's access, and
 * {@link io.lograft.broker.remote.inspect.BucketVerifier} compares the bucket with the metadata.
 *
 * <p>Threading: probes and verifications block their caller's thread. The rest is safe for use by several threads.
 *
 * <p>It never changes what a partition has uploaded.
 */
package io.lograft.broker.remote.inspect;
