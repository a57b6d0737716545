package io.lograft.broker.log.recovery;

import static io.lograft.broker.log.recovery.EpochCase.Stated.EXPECTED;
import static io.lograft.broker.log.recovery.EpochCase.Stated.HIGHER;
import static io.lograft.broker.log.recovery.EpochCase.Stated.LOWER;
import static io.lograft.broker.log.recovery.EpochCase.Successor.FALLS;
import static io.lograft.broker.log.recovery.EpochCase.Successor.FITS;
import static io.lograft.broker.log.recovery.EpochCase.Successor.RETURNS;
import static io.lograft.broker.log.recovery.EpochCase.Verdict.DOUBT;
import static io.lograft.broker.log.recovery.EpochCase.Verdict.KEEP;
import static io.lograft.broker.log.recovery.EpochCase.Verdict.REWRITE;
import static io.lograft.broker.log.recovery.EpochCase.Verdict.REWRITE_IF_DURABLE;
import static io.lograft.broker.log.recovery.EpochCase.Verdict.REWRITE_OR_KEEP;
import static io.lograft.broker.log.recovery.EpochCase.Witness.CHECKPOINT;
import static io.lograft.broker.log.recovery.EpochCase.Witness.MARKS;
import static io.lograft.broker.log.recovery.EpochCase.Witness.NONE;

import java.util.Arrays;
import java.util.Set;

/**
 * The cases of batches whose leader epoch {@code leader-epoch-checkpoint} does not decide. Each constant is a row: what
 * the batches state, which witness there is, what follows them, and the verdicts at a start and in a repair. Exactly one
 * row matches each combination.
 */
enum EpochCase {
    /** The batches continue their predecessor's epoch, or begin one that a mark or the journal has. */
    AS_EXPECTED(EXPECTED, Set.of(NONE, MARKS, CHECKPOINT), Set.of(FITS, RETURNS, FALLS), KEEP, KEEP),
    /** The epoch has lost its mark, but the checkpoint has it. */
    RISE_IN_CHECKPOINT(HIGHER, Set.of(CHECKPOINT), Set.of(FITS, RETURNS, FALLS), KEEP, KEEP),
    /** A lost mark and a raised epoch look the same, so the marks alone overrule nothing. */
    RISE_WITHOUT_MARK(HIGHER, Set.of(MARKS), Set.of(FITS), DOUBT, REWRITE_OR_KEEP),
    /** The marks and both neighbors contradict one batch. */
    SPIKE_AGAINST_MARKS(HIGHER, Set.of(MARKS), Set.of(RETURNS), REWRITE_IF_DURABLE, REWRITE),
    /** The marks and the successor contradict the batches. */
    RISE_AGAINST_MARKS(HIGHER, Set.of(MARKS), Set.of(FALLS), REWRITE_IF_DURABLE, REWRITE_OR_KEEP),
    /** The marks show that a later epoch had begun. */
    FALL_AGAINST_MARKS(LOWER, Set.of(MARKS, CHECKPOINT), Set.of(FITS, RETURNS, FALLS), REWRITE_IF_DURABLE, REWRITE),
    /** Only the batches tell where epochs begin. If the successor is lower, the doubt falls on that. */
    RISE_WITHOUT_WITNESS(HIGHER, Set.of(NONE), Set.of(FITS, FALLS), KEEP, KEEP),
    /** Both neighbors contradict one batch, but nothing proves its epoch. */
    SPIKE_WITHOUT_WITNESS(HIGHER, Set.of(NONE), Set.of(RETURNS), DOUBT, REWRITE),
    /** An epoch never falls, but nothing proves which batch is wrong. */
    FALL_WITHOUT_WITNESS(LOWER, Set.of(NONE), Set.of(FITS, RETURNS, FALLS), DOUBT, REWRITE);

    /** The epoch that the batches state, against the highest that their predecessor, the marks and the journal tell. */
    enum Stated {
        LOWER,
        EXPECTED,
        HIGHER
    }

    /** What tells the epoch, beside the batches. */
    enum Witness {
        /** No mark covers the batches. */
        NONE,
        /** Marks cover them, and the checkpoint lacks the epoch that they state. */
        MARKS,
        /** Marks cover them, and the checkpoint has the epoch that they state. */
        CHECKPOINT
    }

    /** How the next intact batch continues. */
    enum Successor {
        /** There is none, or its epoch is at least the stated one. */
        FITS,
        /** After a single batch, its epoch is below the stated one, and at least the expected one. */
        RETURNS,
        /** Its epoch is below the stated one in any other way. */
        FALLS
    }

    /** Only a single batch with an expected epoch can be rewritten, because one fault changes one batch. */
    enum Verdict {
        /** The stated epoch is right. */
        KEEP,
        /** The log ends before the batches, or is refused if they were durable. */
        DOUBT,
        /** The batch gets the expected epoch. If it cannot be rewritten, it is doubted. */
        REWRITE,
        /** The batch is rewritten if it was durable. Otherwise it is doubted, and the leader sends it again. */
        REWRITE_IF_DURABLE,
        /** The batch gets the expected epoch. If it cannot be rewritten, it keeps the stated one. */
        REWRITE_OR_KEEP
    }

    private final Stated stated;

    @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable.
    private final Set<Witness> witnesses;

    @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable.
    private final Set<Successor> successors;

    private final Verdict atStart;
    private final Verdict inRepair;

    EpochCase(Stated stated, Set<Witness> witnesses, Set<Successor> successors, Verdict atStart, Verdict inRepair) {
        this.stated = stated;
        this.witnesses = witnesses;
        this.successors = successors;
        this.atStart = atStart;
        this.inRepair = inRepair;
    }

    static EpochCase of(Stated stated, Witness witness, Successor successor) {
        return Arrays.stream(values())
                .filter(row -> row.matches(stated, witness, successor))
                .findFirst()
                .orElseThrow();
    }

    boolean matches(Stated stated, Witness witness, Successor successor) {
        return this.stated == stated && witnesses.contains(witness) && successors.contains(successor);
    }

    Verdict verdict(RecoveryPlanner.Purpose purpose) {
        return purpose == RecoveryPlanner.Purpose.REPAIR ? inRepair : atStart;
    }
}
