package io.lograft.broker.queue.redrive;

/**
 * The I/O-free state machine of one redrive request, which offers all or selected dead-lettered records of a queue to
 * its consumers again. It returns one step at a time; the caller executes the step, and passes the result back.
 */
public interface RedriveProcedure {
    RedriveStep begin();

    /** Takes the result of the last step, and returns the next. */
    RedriveStep on(RedriveEvent event, long nowMs);
}
