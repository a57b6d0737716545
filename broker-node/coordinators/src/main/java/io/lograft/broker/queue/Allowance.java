package io.lograft.broker.queue;

/**
 * How much one partition may give in answer to a {@link Demand}.
 *
 * @param isFirst true if the answer is still empty, so that a batch above {@code bytesMax} may go into it
 * @param rivalCount how many other workers wait, for whom some of the free keys are left
 */
public record Allowance(
        int recordsMax, int bytesMax, boolean isStrict, boolean isFirst, int rivalCount, Company company) {}
