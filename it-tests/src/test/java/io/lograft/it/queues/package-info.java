/**
 * A workload of one queue with workers of both protocols. {@link io.lograft.it.queues.WorkerLoad} is the entry. The
 * workers note each turn that they take at a job, and a pure checker then judges that history.
 */
package io.lograft.it.queues;
