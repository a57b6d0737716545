package io.lograft.broker.cluster;

/** Stops a broker that has seen metadata which the quorum lacks, before the older metadata changes any of its logs. */
public final class OutdatedMetadataException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public OutdatedMetadataException(long seenIndex) {
        super("this broker has seen the cluster's metadata up to index " + seenIndex + ", but the voters have gone back"
                + " to an older state, so it stops without changing its logs. If an old copy stands in for their"
                + " metadata.dir, stop all brokers, and put the right directories back. Otherwise stop all brokers, and"
                + " run \"lograft metadata recover\" on the voter with the newest copy");
    }
}
