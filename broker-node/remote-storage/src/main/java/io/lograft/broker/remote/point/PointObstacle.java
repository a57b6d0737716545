package io.lograft.broker.remote.point;

/**
 * The reason why the next restore point cannot be completed yet.
 *
 * @param text a clause for operators, which names the partitions
 */
public record PointObstacle(Cause cause, String text) {
    /** The label of the metric, and so of the alert. */
    public enum Cause {
        CONTROLLER,
        COORDINATOR,
        LEADER,
        TRANSACTION,
        UPLOAD,
        SCHEMAS,
        STORE,
        RESTORE
    }

    public static final PointObstacle CONTROLLER = new PointObstacle(Cause.CONTROLLER, "no controller answers");
    public static final PointObstacle SCHEMAS = new PointObstacle(Cause.SCHEMAS, "the schemas are not saved yet");
    public static final PointObstacle STORE =
            new PointObstacle(Cause.STORE, "remote storage has not taken the backup yet");
    public static final PointObstacle RESTORE =
            new PointObstacle(Cause.RESTORE, "the restore of this cluster is not complete");
}
