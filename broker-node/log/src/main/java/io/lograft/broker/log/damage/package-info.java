/**
 * The values and decisions for a log with damaged offset ranges: what is known about them ({@link
 * io.lograft.broker.log.damage.KnownDamage}), which batches of another copy may fill them ({@link
 * io.lograft.broker.log.damage.RepairBatchPolicy}), and what replaces a range that an operator gives up ({@link
 * io.lograft.broker.log.damage.GiveUpPlanner}). Does no I/O. The entry point for the files is {@code LogDamage}.
 */
package io.lograft.broker.log.damage;
