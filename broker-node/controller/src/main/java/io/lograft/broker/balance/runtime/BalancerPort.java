package io.lograft.broker.balance.runtime;

import io.lograft.broker.balance.BalanceEffect;
import io.lograft.broker.balance.BalanceSettings;
import io.lograft.broker.balance.BrokerLoadReport;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The interface through which the controller's replica balancer calls the metadata quorum and the brokers. No method
 * blocks, and a future may complete on any thread.
 */
public interface BalancerPort {
    /** The metadata and the voters as the controller has them. */
    record View(ClusterImage image, List<BrokerId> voters) {}

    /** Returns the metadata and the voters, or empty unless this broker is the controller. */
    Optional<View> view();

    BalanceSettings settings(ClusterImage image);

    CompletableFuture<BrokerLoadReport> report(BrokerId broker);

    /** Commits a command, and fails in no other way than by a refusal. */
    CompletableFuture<MetadataCommandReply> submit(MetadataCommand command);

    /** Completes once the broker has begun the move. */
    CompletableFuture<?> moveToDisk(BalanceEffect.MoveToDisk move);

    CompletableFuture<?> addVoter(BrokerId broker);

    CompletableFuture<?> removeVoter(BrokerId broker);

    CompletableFuture<?> moveVote(BrokerId from, BrokerId to);
}
