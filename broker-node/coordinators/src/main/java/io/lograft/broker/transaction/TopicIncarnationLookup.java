package io.lograft.broker.transaction;

import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.model.TopicId;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Lets the transaction coordinator detect that a topic was deleted, or restored from remote storage, during an open
 * transaction. Records of open transactions are not uploaded, so the restored topic lacks them. The transaction must
 * then not commit in its other topics.
 *
 * <p>The exception is a topic that was sealed on deletion, meaning that its replicas were kept until the last records
 * were uploaded.
 */
public interface TopicIncarnationLookup {
    /**
     * A topic that exists, or that can be restored.
     *
     * @param restoredEpoch differs after each restore; 0 before the first
     */
    record Incarnation(String name, boolean isDeletedUnsealed, int restoredEpoch) {}

    /**
     * Returns the topic's incarnation, or empty if it is permanently deleted, so that missing records can never be
     * observed.
     */
    Optional<Incarnation> find(TopicId topic);

    /** The epochs to store for a transaction that gets more participants. A topic keeps that of its first one. */
    default SortedMap<TopicId, Integer> joining(
            TransactionalIdImage.Open open, Collection<TransactionParticipant> added) {
        SortedMap<TopicId, Integer> epochs = new TreeMap<>(open.restoredEpochs());
        topicsOf(added)
                .forEach(topic -> find(topic)
                        .filter(incarnation -> incarnation.restoredEpoch() > 0
                                && topicsOf(open.participants()).noneMatch(topic::equals))
                        .ifPresent(incarnation -> epochs.put(topic, incarnation.restoredEpoch())));
        return epochs;
    }

    /** The name of a topic that has lost its records of this transaction, and is back or may come back. */
    default Optional<String> lostBy(TransactionalIdImage.Open open) {
        return topicsOf(open.participants())
                .flatMap(topic -> find(topic)
                        .filter(incarnation -> incarnation.isDeletedUnsealed()
                                || incarnation.restoredEpoch()
                                        > open.restoredEpochs().getOrDefault(topic, 0))
                        .stream())
                .map(Incarnation::name)
                .findFirst();
    }

    private static Stream<TopicId> topicsOf(Collection<TransactionParticipant> participants) {
        return participants.stream()
                .flatMap(participant -> participant instanceof TransactionParticipant.Partition partition
                        ? Stream.of(partition.id().topic())
                        : Stream.empty())
                .distinct();
    }
}
