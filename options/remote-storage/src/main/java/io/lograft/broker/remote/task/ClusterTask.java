package io.lograft.broker.remote.task;

import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Backoff;
import java.util.concurrent.CompletableFuture;

/**
 * Recurring work that one broker does for the whole cluster, such as backups. A {@link ClusterTaskRunner} calls all
 * methods on its event loop, so none may block.
 *
 * <p>When a task moves to another broker, the brokers learn of that at different times. A task must therefore be safe
 * if two brokers run it for a while.
 */
public interface ClusterTask {

    /** How a run has ended, which decides when the next one starts. */
    enum RunResult {
        /** There was nothing to do. The task runs again at the next tick. */
        IDLE,
        /** The work is done. The task runs again after its interval. */
        DONE,
        /** Work remains, for example after a failure that the task has logged. The task runs again after its backoff. */
        UNFINISHED
    }

    /**
     * When a task runs.
     *
     * @param tickMs how often the runner checks the ownership and whether a run is due
     * @param intervalMs the least time from a run that is done to the next run
     * @param backoff the least time from an unfinished run to the next run
     */
    record Schedule(long tickMs, long intervalMs, Backoff backoff) {
        /** Returns the schedule of a task that runs at every tick, whatever its last result was. */
        public static Schedule everyTick(long tickMs) {
            return new Schedule(tickMs, 0, new Backoff(0, 0));
        }
    }

    /** Returns the task's label in metrics and logs. */
    String name();

    Schedule schedule();

    /** Tracks the metadata at each tick, on every broker. A delay that is counted here survives a change of the owner. */
    default void observe(ClusterImage image) {}

    /** Returns false while no broker may run the task. */
    default boolean isEnabled(ClusterImage image) {
        return true;
    }

    /** Creates the state that the task needs while this broker owns it. */
    default void onElected(ClusterImage image) {}

    /** Discards that state, because another broker may run the task from now on. A run may still be in flight. */
    default void onResigned() {}

    /** Starts a run. No other run starts on this broker until the future completes, so it must complete in limited time. */
    CompletableFuture<RunResult> run(ClusterImage image);
}
