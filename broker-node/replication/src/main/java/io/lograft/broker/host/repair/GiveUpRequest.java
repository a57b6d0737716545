package io.lograft.broker.host.repair;

import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.damage.GiveUpPlanner;
import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** An operator's request to give up the records of a damaged range. */
public record GiveUpRequest(DamagedRange range, Mode mode) {
    /** What the operator accepts. */
    public enum Mode {
        /** Nothing is changed. */
        DRY_RUN,
        /** The range is given up if no copy has it, and no other record is affected. */
        SAFE,
        /**
         * The range is given up even if a source other than a replica may still have it, or a transaction must be aborted.
         * If a copy has it that may bring back deleted keys, the range is filled from that copy instead.
         */
        FORCED
    }

    /**
     * What giving up the range means.
     *
     * @param doubtful the sources that may still have the records
     * @param aborted the transactions that began before the range, and count as aborted because their outcome is unknown
     * @param usedCopies if there are any, no record is given up. The range is filled from them, and deleted keys may return
     */
    public record Result(
            List<RepairSource> doubtful, List<PartitionProducerStatus> aborted, List<RepairSource> usedCopies) {
        /** Returns the first offset of each aborted transaction. */
        public List<Long> abortedOffsets() {
            return aborted.stream().map(PartitionProducerStatus::openOffset).toList();
        }
    }

    /** Creates a request for the offsets from {@code startOffset} to below {@code endOffset}. */
    public GiveUpRequest(long startOffset, long endOffset, Mode mode) {
        this(new DamagedRange(startOffset, endOffset), mode);
    }

    /**
     * Returns why the request is refused, if it is.
     *
     * @param damaged the replica's damaged ranges after the last search
     * @param plan empty if the range is not among them
     */
    public Optional<Failure> refusal(
            List<DamagedRange> damaged, Optional<GiveUpPlanner.Plan> plan, List<RepairSource> doubtful) {
        if (plan.isEmpty()) {
            return Optional.of(new Failure(
                    ErrorCode.INVALID_REQUEST,
                    range + " are not a damaged range; "
                            + (damaged.isEmpty()
                                    ? "no damage is known"
                                    : "the damaged ranges are " + listed(damaged))));
        }
        if (plan.get().earlierRange().isPresent()) {
            return Optional.of(new Failure(
                    ErrorCode.INVALID_TRANSACTION_STATE,
                    "transactions may reach from the damage at "
                            + plan.get().earlierRange().get() + " into this range; give up that range first"));
        }
        if (plan.get().batches().isEmpty()) {
            return Optional.of(new Failure(
                    ErrorCode.INVALID_TRANSACTION_STATE,
                    mayHaveEnded(plan.get().undecided())
                            + ", and has too few offsets to abort them all; only deleting the records before offset "
                            + range.endOffset() + " removes it"));
        }
        return refusalOf(new Result(doubtful, plan.get().undecided(), List.of()));
    }

    /** Returns why these consequences are not accepted, if they are not. */
    public Optional<Failure> refusalOf(Result consequences) {
        List<RepairSource> replicas = consequences.doubtful().stream()
                .filter(RepairSource.Replica.class::isInstance)
                .toList();
        if (!replicas.isEmpty()) {
            // A replica that keeps the records would differ from the others for good (R3).
            return Optional.of(new Failure(
                    ErrorCode.INVALID_REQUEST,
                    "the replica on " + listed(replicas) + " may still have " + range
                            + "; start that broker, or reassign the partition to other brokers"));
        }
        if (mode == Mode.SAFE && !consequences.usedCopies().isEmpty()) {
            return Optional.of(
                    new Failure(
                            ErrorCode.UNSAFE_CHANGE,
                            range + " can be filled from " + listed(consequences.usedCopies())
                                    + ", but deleted keys or aborted records may return, because the copies are compacted differently"));
        }
        if (mode == Mode.SAFE && !consequences.doubtful().isEmpty()) {
            return Optional.of(
                    new Failure(ErrorCode.UNSAFE_CHANGE, listed(consequences.doubtful()) + " may still have " + range));
        }
        if (mode == Mode.SAFE && !consequences.aborted().isEmpty()) {
            return Optional.of(new Failure(
                    ErrorCode.UNSAFE_CHANGE,
                    mayHaveEnded(consequences.aborted()) + "; their outcome is unknown, so they would be aborted"));
        }
        return Optional.empty();
    }

    private static String mayHaveEnded(List<PartitionProducerStatus> undecided) {
        return "the range may have ended the transactions that begin at offset "
                + listed(undecided.stream()
                        .map(PartitionProducerStatus::openOffset)
                        .toList());
    }

    private static String listed(List<?> items) {
        return items.stream().map(Object::toString).collect(Collectors.joining(", "));
    }
}
