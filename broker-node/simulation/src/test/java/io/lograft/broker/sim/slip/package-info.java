/**
 * Simulates an operator's slips: a wrong list of log directories, and folders that are moved, copied or swapped. {@link
 * io.lograft.broker.sim.slip.SlipRun} makes one, lets time pass, and takes it back.
 */
package io.lograft.broker.sim.slip;
