package io.lograft.it.queues;

import java.util.List;

/**
 * What the clients of a queue have seen. Times are milliseconds of one clock.
 *
 * @param jobs those whose records were acknowledged
 * @param deadLetters the records of the dead-letter topic
 */
record QueueHistory(List<Job> jobs, List<Turn> turns, List<Job> deadLetters) {
    /**
     * The content of one record. The jobs of a key are in the log in the order of their numbers.
     *
     * @param dueMs 0 if it has no delay
     */
    record Job(int number, String key, long dueMs) {}

    /** What a worker says about a job. */
    enum Verdict {
        ACCEPT,
        REJECT,
        /** The queue's pause follows. */
        RETRY,
        /** A retry whose pause an operator may end. */
        POSTPONE;

        boolean isFinal() {
            return this == ACCEPT || this == REJECT;
        }
    }

    /**
     * One worker's work at one delivery.
     *
     * @param confirmedAtMs when the worker learnt that its verdict is stored, or {@link #NEVER}
     */
    record Turn(
            Job job, String worker, int attempt, long begunAtMs, long endedAtMs, Verdict verdict, long confirmedAtMs) {
        static final long NEVER = Long.MAX_VALUE;

        boolean isConfirmed() {
            return confirmedAtMs != NEVER;
        }

        Turn confirmed(long atMs) {
            return new Turn(job, worker, attempt, begunAtMs, endedAtMs, verdict, atMs);
        }
    }
}
