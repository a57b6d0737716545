/**
 * Decides what a cluster's restore point consists of, and when it is complete: {@link
 * io.lograft.broker.remote.point.RestorePointBuilder}. Pure. Its shell is in the package {@code remote.backup}.
 */
package io.lograft.broker.remote.point;
