/**
 * The metadata quorum: the only package that uses Apache Ratis and RocksDB. Each voter starts a
 * {@link io.lograft.metadata.ratis.MetadataQuorum}, which is the entry point. The Raft log orders the commands of
 * {@code metadata.command}, and {@code LogEntryDecider} decides them identically on every voter. The output is an
 * immutable {@code ClusterImage}, and the records that produced it.
 *
 * <p>Files in {@code metadata.dir}: {@code meta.properties} (this voter's identity, and the initial voters),
 * {@code raft/<group>/} (the Ratis log, with checkpoints in {@code sm/}), and {@code store/} (the live RocksDB, kept
 * outside {@code sm/} because installing a snapshot replaces that whole directory).
 *
 * <p>No file of one voter is believed. {@code VoterRecovery} verifies and repairs them at each start, {@code
 * VoterRestartGate} keeps the voter from voting with a log that may have lost entries, and {@code VoterStateMonitor}
 * checks it while it runs.
 *
 * <p>Besides the Ratis threads, there is one that submits commands, one for timers and leadership, one for checks, and
 * short-lived ones for early elections and after a restart. Listeners run on these threads and must not block.
 */
package io.lograft.metadata.ratis;
