/**
 * Remote storage in a simulated cluster. {@code SimTiering} is the workload, {@code SimBucket} is the object store, and
 * {@code TieringChecker} compares it with what was committed.
 */
package io.lograft.broker.sim.tiering;
