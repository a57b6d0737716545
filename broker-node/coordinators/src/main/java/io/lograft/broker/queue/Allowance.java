package io.lograft.broker.queue;

/**
 * Limits how many records and bytes one queue partition may lease for a {@link Demand}.
 *
 * @param isFirst true if the response is still empty, so that a batch above {@code bytesMax} may go into it
 * @param rivalCount how many other workers wait, for whom some of the free keys are left
 */
public record Allowance(
        int recordsMax, int bytesMax, boolean isStrict, boolean isFirst, int rivalCount, Company company) {

    /** Allows this many records and no more, even if that splits a batch. There is no other limit. */
    public static Allowance exactly(int recordsMax) {
        return new Allowance(recordsMax, Integer.MAX_VALUE, true, true, 0, Company.UNKNOWN);
    }

    /** Allows this many records, and the rest of the last batch. There is no other limit. */
    private static Allowance roughly(int recordsMax) {
        return new Allowance(recordsMax, Integer.MAX_VALUE, false, true, 0, Company.UNKNOWN);
    }

    /** Returns the limits of a worker's whole request. */
    public static Allowance of(Demand demand) {
        Allowance records = demand.isStrict() ? exactly(demand.recordsMax()) : roughly(demand.recordsMax());
        return records.withBytesMax(demand.bytesMax()).withIsolation(demand.company());
    }

    /** Returns what remains after other partitions have added this much to the response. */
    public Allowance minus(int records, long bytes) {
        return new Allowance(
                recordsMax - records, (int) (bytesMax - bytes), isStrict, isFirst && records == 0, rivalCount, company);
    }

    public Allowance withRecordsMax(int records) {
        return new Allowance(records, bytesMax, isStrict, isFirst, rivalCount, company);
    }

    public Allowance withBytesMax(int bytes) {
        return new Allowance(recordsMax, bytes, isStrict, isFirst, rivalCount, company);
    }

    public Allowance withOtherWorkers(int count) {
        return new Allowance(recordsMax, bytesMax, isStrict, isFirst, count, company);
    }

    public Allowance withIsolation(Company isolation) {
        return new Allowance(recordsMax, bytesMax, isStrict, isFirst, rivalCount, isolation);
    }
}
