/**
 * Simulates damage to the files of all replicas at once. {@link io.lograft.broker.sim.damage.DamageRun} is the entry. Its
 * checks rely on the bytes on the simulated disks, and never on what a broker knows about its damage. One thread runs it all.
 */
package io.lograft.broker.sim.damage;
