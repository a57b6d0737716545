/** Checks of the broker's own invariants, for logs and replicas. Knows no domain. */
package io.lograft.broker.invariant;
