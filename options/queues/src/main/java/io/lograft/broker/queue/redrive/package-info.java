/**
 * The logic of a redrive, which offers a queue's dead records to its workers again. It decides which dead letters are
 * read, which partition gets each, and which position is stored.
 *
 * <p>The entry classes are {@code DeadLetterRedrive} and {@code SelectiveRedrive}. They run as tasks, and act and wait
 * only through {@code RedriveActions}.
 *
 * <p>Pure: no thread, clock or I/O. May use only the model and the values of package {@code queue}.
 */
package io.lograft.broker.queue.redrive;
