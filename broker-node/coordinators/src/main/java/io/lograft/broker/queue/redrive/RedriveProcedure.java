package io.lograft.broker.queue.redrive;

/** One call of a redrive, of all letters or of chosen ones. It names each step, and takes the answer. */
public interface RedriveProcedure {
    RedriveStep begin();

    /** Takes the answer to the last step. */
    RedriveStep on(RedriveEvent event, long nowMs);
}
