package io.lograft.broker.queue;

import io.lograft.proto.v1.QueuePartitionReport;

/** Reads a {@link QueuePartitionReport}, which is the one form that a partition's status has in the brokers. Pure. */
public final class QueueReports {
    public static final QueuePartitionReport NOT_STARTED = QueuePartitionReport.newBuilder()
            .setStartOffset(-1)
            .setEndOffset(-1)
            .build();

    private QueueReports() {}

    public static boolean isStarted(QueuePartitionReport status) {
        return status.getStartOffset() >= 0;
    }

    /** Returns the number of unfinished records. */
    public static long lag(QueuePartitionReport status) {
        return status.getReady()
                + status.getLeased()
                + status.getWaiting()
                + status.getDelayed()
                + status.getBehind()
                + status.getDying();
    }
}
