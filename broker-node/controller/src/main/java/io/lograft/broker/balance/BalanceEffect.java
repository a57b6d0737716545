package io.lograft.broker.balance;

import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.model.BrokerId;
import io.lograft.model.TopicPartition;

/**
 * An action that the {@link ClusterBalancer} requests, such as moving replicas or changing voters. A failed action
 * needs no handling: the balancer's next periodic round sees the unchanged cluster, and plans again.
 */
public sealed interface BalanceEffect {
    /** A change of the metadata. */
    record Submit(MetadataCommand command) implements BalanceEffect {}

    /** Moves a replica to another log directory of its broker. */
    record MoveToDisk(TopicPartition partition, BrokerId broker, DirectoryId directory) implements BalanceEffect {}

    /** Gives a broker a vote in the metadata quorum. */
    record AddVoter(BrokerId broker) implements BalanceEffect {}

    /** Gives one broker's vote to another, in a single change of the quorum. */
    record MoveVote(BrokerId from, BrokerId to) implements BalanceEffect {}

    /** Takes a broker's vote away. */
    record RemoveVoter(BrokerId broker) implements BalanceEffect {}
}
