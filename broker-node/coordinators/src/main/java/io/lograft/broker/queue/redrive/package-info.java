/**
 * Decides the steps of a redrive: which dead letters are read, which partition gets each, and how far they are done.
 *
 * <p>The entry class is {@code Redrive}. It answers each {@code RedriveEvent} with the next {@code RedriveStep}.
 *
 * <p>Pure: no thread, clock or I/O. May use only the model and the values of package {@code queue}.
 */
package io.lograft.broker.queue.redrive;
