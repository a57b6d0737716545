/**
 * The broker's threads and task queues. {@link io.lograft.broker.concurrent.EventLoop} is the entry class. A loop runs
 * the tasks of its mailbox and its timers one at a time, and mutable state that belongs to a loop is accessed only
 * there. A procedure that waits runs on a loop as a {@link io.lograft.broker.concurrent.Task}. This package knows nothing of the domain.
 */
package io.lograft.broker.concurrent;
