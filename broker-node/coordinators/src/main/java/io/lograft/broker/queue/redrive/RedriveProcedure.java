package io.lograft.broker.queue.redrive;

/**
 * The pure state machine for one call of a redrive, of all dead letters or of selected ones. It returns each step, and
 * takes its result.
 */
public interface RedriveProcedure {
    RedriveStep begin();

    /** Takes the result of the last step, and returns the next. */
    RedriveStep on(RedriveEvent event, long nowMs);
}
