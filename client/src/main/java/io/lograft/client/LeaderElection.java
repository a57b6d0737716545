package io.lograft.client;

import java.util.Optional;

/**
 * The outcome of the election of one partition's leader.
 *
 * <pre>{@code
 * for (LeaderElection election : admin.electLeaders("orders", List.of(), LeaderElection.Type.PREFERRED)) {
 *     System.out.println(election.partition() + " is led by " + election.leader());
 * }
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param leader id of the broker that leads now, -1 for none
 * @param refusal why the election was not held; empty where it was
 * @param isClean the election was held, and is known to have given up no committed record
 */
public record LeaderElection(
        int partition, int leader, int leaderEpoch, Optional<LograftException> refusal, boolean isClean) {

    /**
     * The kinds of election.
     *
     * <pre>{@code
     * admin.electLeaders("orders", List.of(3), LeaderElection.Type.UNCLEAN);
     * }</pre>
     */
    public enum Type {
        /** Elects the first replica of the assignment, if it is live and in sync. No record is lost. */
        PREFERRED,
        /**
         * Elects any live replica for a partition without a leader. Committed records may be lost permanently, so use
         * it only if the replicas that have them will not return. If the live replicas suffice for a clean
         * election, that one is held instead.
         */
        UNCLEAN
    }

    /** Returns true if the election took place. */
    public boolean isHeld() {
        return refusal.isEmpty();
    }
}
