package io.lograft.broker.report;

import io.lograft.client.TransactionDescription;
import io.lograft.client.TransactionDescription.InGroup;
import io.lograft.client.TransactionDescription.InPartition;
import io.lograft.model.Amount;
import io.lograft.model.ShellCommand;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * Builds diagnoses and advice for operators about open transactions that block read_committed consumers. Does no I/O.
 *
 * <p>The advice depends on the coordinator's description of the transaction, which the methods take as {@code known}.
 * That parameter is empty if the coordinator does not know the transaction, does not respond, or hides the transaction
 * from the user.
 */
record TransactionFindings(Instant now) {
    /** Busy partitions always have an open transaction. One that is younger than this is no problem. */
    static final Duration USUAL_AGE_MAX = Duration.ofSeconds(10);

    /** {@code open} is the oldest of {@code openCount} open transactions. */
    Finding ofPartition(InPartition open, int openCount, long heldBack, Optional<TransactionDescription> known) {
        return new Finding(
                "holds back " + Amount.of(heldBack, "record") + " from readers of committed records, from offset "
                        + open.firstOffset() + " on: " + openFor(open)
                        + (openCount > 1 ? ", and is the oldest of " + openCount : ""),
                open.age().compareTo(USUAL_AGE_MAX) < 0 ? "" : advice(known));
    }

    /** {@code open} is the transaction in the first of these partitions. */
    Finding ofGroup(List<TopicPartition> partitions, InPartition open, Optional<TransactionDescription> known) {
        return new Finding(
                "gets no newer committed records in " + Amount.some(partitions) + ": " + openFor(open),
                advice(known),
                partitions);
    }

    Finding ofPending(InGroup pending, Optional<TransactionDescription> known) {
        return new Finding(
                "has offsets pending in " + Amount.some(pending.partitions())
                        + ", so a member that takes one of these partitions over waits: "
                        + name(known.map(TransactionDescription::transactionalId), pending.producerId())
                        + " has held them" + since(pending.since()),
                advice(known));
    }

    private String openFor(InPartition open) {
        return name(open.transactionalId(), open.producerId()) + " has been open" + since(now.minus(open.age()));
    }

    private static String name(Optional<String> transactionalId, long producerId) {
        return "the transaction of " + transactionalId.map(id -> "'" + id + "'").orElse("producer " + producerId);
    }

    private String since(Instant start) {
        return " for " + Amount.ofSeconds(Duration.between(start, now).toSeconds()) + ", since "
                + start.truncatedTo(ChronoUnit.SECONDS);
    }

    private static String advice(Optional<TransactionDescription> known) {
        if (known.isEmpty()) {
            return "its coordinator does not answer, does not know it, or hides its id from you; a transaction that no"
                    + " coordinator knows is ended within seconds; if this one stays, run lograft cluster health, and"
                    + " lograft transaction list as an administrator";
        }
        TransactionDescription transaction = known.get();
        if (!transaction.state().equals("Ongoing")) {
            return "it has ended, and its marker is on its way; if this lasts, run lograft cluster health";
        }
        Instant timeout = transaction.started().orElseThrow().plus(transaction.timeout());
        return "check its producer; the transaction times out at " + timeout.truncatedTo(ChronoUnit.SECONDS)
                + "; to discard its records now: "
                + ShellCommand.lograft("transaction abort").argument(transaction.transactionalId());
    }
}
