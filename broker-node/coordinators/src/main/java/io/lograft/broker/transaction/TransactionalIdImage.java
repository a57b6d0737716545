package io.lograft.broker.transaction;

import io.lograft.broker.participant.TransactionDecision;
import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.broker.participant.TransactionalIdOverview;
import io.lograft.broker.participant.TransactionalIdOverview.State;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.model.TopicId;
import io.lograft.record.TransactionMarker.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * The persisted state of one transactional id in the transaction coordinator. Immutable.
 *
 * @param producer the only producer id and epoch that may write now
 * @param predecessor the previous producer id and epoch. A client that still uses this pair may obtain the current
 *     pair. Empty if there is no previous pair, or if a new producer has fenced that client
 * @param number the number of the producer id's newest transaction; 0 before the first
 * @param ended ended transactions, oldest first. The newest is always kept, and an older one only while its commit or
 *     abort markers are pending
 * @param updatedAtMs the wall-clock time of the last update
 */
public record TransactionalIdImage(
        TransactionalProducerIdAndEpoch producer,
        Optional<TransactionalProducerIdAndEpoch> predecessor,
        int timeoutMs,
        int number,
        Optional<Open> open,
        List<Ended> ended,
        long updatedAtMs) {

    public TransactionalIdImage {
        ended = List.copyOf(ended);
    }

    /**
     * The transaction that runs now. It has the image's producer and number.
     *
     * @param restoredEpochs of those of its topics that had been restored before they joined it; see
     *     {@link TopicIncarnationLookup}
     */
    public record Open(
            long startedAtMs, List<TransactionParticipant> participants, SortedMap<TopicId, Integer> restoredEpochs) {
        public Open {
            participants = List.copyOf(participants);
            restoredEpochs = restoredEpochs.isEmpty()
                    ? Collections.emptySortedMap()
                    : Collections.unmodifiableSortedMap(new TreeMap<>(restoredEpochs));
        }
    }

    /**
     * A transaction whose outcome is decided.
     *
     * @param isFirstOfEpoch no earlier transaction had its producer id and epoch
     * @param isForced the coordinator aborted it, and its producer did not ask for that
     * @param pendingMarkers the participants whose marker is not known to be committed
     */
    public record Ended(
            TransactionDecision decision,
            long startedAtMs,
            boolean isFirstOfEpoch,
            boolean isForced,
            List<TransactionParticipant> pendingMarkers) {
        public Ended {
            pendingMarkers = List.copyOf(pendingMarkers);
        }

        boolean isOf(TransactionalProducerIdAndEpoch producer, Outcome outcome) {
            return decision.producer().equals(producer) && decision.outcome() == outcome;
        }
    }

    static TransactionalIdImage first(long producerId, int timeoutMs) {
        return new TransactionalIdImage(
                new TransactionalProducerIdAndEpoch(producerId, (short) 0),
                Optional.empty(),
                timeoutMs,
                0,
                Optional.empty(),
                List.of(),
                0);
    }

    Optional<Ended> lastEnded() {
        return ended.isEmpty() ? Optional.empty() : Optional.of(ended.getLast());
    }

    /** The number of the newest ended transaction of the present producer id, 0 for none. */
    int endedNumber() {
        return open.isPresent() ? number - 1 : number;
    }

    boolean isCurrent(TransactionalProducerIdAndEpoch requester) {
        return producer.equals(requester) && !producer.isExhausted();
    }

    boolean isPredecessor(TransactionalProducerIdAndEpoch requester) {
        return predecessor.filter(requester::equals).isPresent();
    }

    /** Every producer id that a participant may still ask about. */
    Stream<Long> producerIds() {
        return Stream.concat(
                        Stream.of(producer),
                        ended.stream().map(one -> one.decision().producer()))
                .map(TransactionalProducerIdAndEpoch::producerId);
    }

    /** Adds participants to the open transaction, or begins the next one with them. */
    TransactionalIdImage adding(Collection<TransactionParticipant> added, long wallMs, TopicIncarnationLookup topics) {
        Open before = open.orElseGet(() -> new Open(wallMs, List.of(), Collections.emptySortedMap()));
        Set<TransactionParticipant> all = new LinkedHashSet<>(before.participants());
        all.addAll(added);
        Open grown = new Open(before.startedAtMs(), List.copyOf(all), topics.joining(before, added));
        return new TransactionalIdImage(
                producer, predecessor, timeoutMs, endedNumber() + 1, Optional.of(grown), ended, updatedAtMs);
    }

    /** Ends the open transaction, as its producer asks. */
    TransactionalIdImage ending(Outcome outcome, TransactionProtocolVersion flow) {
        return ending(outcome, flow == TransactionProtocolVersion.V2 ? producer.next() : producer, false);
    }

    /** Aborts the open transaction, if there is one, with markers that fence its epoch. */
    TransactionalIdImage forcingAbort() {
        return open.isPresent() ? ending(Outcome.ABORT, producer.next(), true) : this;
    }

    private TransactionalIdImage ending(Outcome outcome, TransactionalProducerIdAndEpoch ofMarker, boolean isForced) {
        Open ending = open.orElseThrow();
        boolean isFirstOfEpoch = lastEnded()
                .filter(last -> last.decision().producer().equals(producer))
                .isEmpty();
        List<Ended> kept = new ArrayList<>(ended);
        kept.removeIf(older -> older.pendingMarkers().isEmpty());
        kept.add(new Ended(
                new TransactionDecision(producer, ofMarker.epoch(), number, outcome),
                ending.startedAtMs(),
                isFirstOfEpoch,
                isForced,
                ending.participants()));
        return new TransactionalIdImage(producer, predecessor, timeoutMs, number, Optional.empty(), kept, updatedAtMs);
    }

    /** Lets another epoch or producer id write. No transaction is open. */
    TransactionalIdImage withProducer(
            TransactionalProducerIdAndEpoch successor, Optional<TransactionalProducerIdAndEpoch> newPredecessor) {
        int counted = successor.producerId() == producer.producerId() ? number : 0;
        return new TransactionalIdImage(successor, newPredecessor, timeoutMs, counted, open, ended, updatedAtMs);
    }

    TransactionalIdImage withTimeout(int newTimeoutMs) {
        return new TransactionalIdImage(producer, predecessor, newTimeoutMs, number, open, ended, updatedAtMs);
    }

    TransactionalIdImage updatedAt(long wallMs) {
        return new TransactionalIdImage(producer, predecessor, timeoutMs, number, open, ended, wallMs);
    }

    /** Returns a copy in which each ended transaction lists only the participants whose marker is still pending. */
    TransactionalIdImage retainingPendingMarkers(BiPredicate<TransactionDecision, TransactionParticipant> isPending) {
        List<Ended> kept = new ArrayList<>();
        for (Ended one : ended) {
            List<TransactionParticipant> pendingMarkers = one.pendingMarkers().stream()
                    .filter(participant -> isPending.test(one.decision(), participant))
                    .toList();
            if (!pendingMarkers.isEmpty() || one.equals(ended.getLast())) {
                kept.add(new Ended(
                        one.decision(), one.startedAtMs(), one.isFirstOfEpoch(), one.isForced(), pendingMarkers));
            }
        }
        return new TransactionalIdImage(producer, predecessor, timeoutMs, number, open, kept, updatedAtMs);
    }

    TransactionalIdOverview overview(String transactionalId) {
        State state = State.EMPTY;
        long startedAtMs = -1;
        List<TransactionParticipant> participants = ended.stream()
                .flatMap(each -> each.pendingMarkers().stream())
                .distinct()
                .toList();
        if (open.isPresent()) {
            state = State.ONGOING;
            startedAtMs = open.get().startedAtMs();
            participants = open.get().participants();
        } else if (!ended.isEmpty()) {
            Ended last = ended.getLast();
            boolean isCommit = last.decision().outcome() == Outcome.COMMIT;
            TransactionalProducerIdAndEpoch ender = last.decision().producer();
            if (!participants.isEmpty()) {
                state = isCommit ? State.PREPARE_COMMIT : State.PREPARE_ABORT;
                startedAtMs = ended.getFirst().startedAtMs();
            } else if (producer.equals(ender) || isPredecessor(ender)) {
                state = isCommit ? State.COMPLETE_COMMIT : State.COMPLETE_ABORT;
            }
        }
        return new TransactionalIdOverview(
                transactionalId, producer, state, timeoutMs, startedAtMs, updatedAtMs, participants);
    }
}
