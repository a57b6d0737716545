/**
 * The logic of a redrive, which offers a queue's dead records to its workers again. It decides which dead letters are
 * read, which partition gets each, and which position is stored.
 *
 * <p>The entry class is {@code DeadLetterRedrive}. It takes a {@code RedriveEvent}, and returns the next
 * {@code RedriveStep}.
 *
 * <p>Pure: no thread, clock or I/O. May use only the model and the values of package {@code queue}.
 */
package io.lograft.broker.queue.redrive;
