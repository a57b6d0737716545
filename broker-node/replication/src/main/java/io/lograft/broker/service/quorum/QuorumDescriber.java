package io.lograft.broker.service.quorum;

import io.lograft.metadata.ratis.MetadataConflicts;
import io.lograft.metadata.ratis.QuorumStatus;
import io.lograft.model.BrokerId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Describes the metadata quorum by querying its leader, which alone knows every voter's progress. Thread-safe. */
public final class QuorumDescriber {
    private final LocalState localState;
    private final LeaderCall leaderCall;

    /** The quorum state that this broker knows locally. */
    public interface LocalState {
        BrokerId self();

        /** The controller, where one is known. */
        Optional<BrokerId> controller();

        /** The quorum as this broker's voter sees it, empty where it does not vote. */
        Optional<QuorumStatus> status();

        /** Returns the voters whose Raft log is known to be stalled. */
        Set<BrokerId> stalled();

        /**
         * Brokers whose clocks are wrong, with the milliseconds that they are ahead; only the controller knows of any.
         */
        Map<BrokerId, Long> wrongClocks();

        /** Returns the brokers that contradict the metadata; only the controller knows of any. */
        MetadataConflicts conflicts();
    }

    /** Queries another broker for its view of the quorum. */
    public interface LeaderCall {
        /** Requests the leader's view. Fails if it does not respond. */
        CompletableFuture<QuorumView> describe(BrokerId leader);
    }

    public QuorumDescriber(LocalState localState, LeaderCall leaderCall) {
        this.localState = localState;
        this.leaderCall = leaderCall;
    }

    /** The leader's view, or else this broker's; empty if there is neither. Never fails. */
    public CompletableFuture<Optional<QuorumView>> describe() {
        return localState
                .controller()
                .filter(leader -> !leader.equals(localState.self()))
                .map(leaderCall::describe)
                .map(response -> response.handle((view, failure) -> failure == null ? Optional.of(view) : localView()))
                .orElseGet(() -> CompletableFuture.completedFuture(localView()));
    }

    /** Why there is no description. */
    public String whyUnknown() {
        return "broker " + localState.self() + " does not vote, and the quorum's leader is not known or not reachable";
    }

    /** The view of this broker's voter, empty where it does not vote. */
    public Optional<QuorumView> localView() {
        return localState
                .status()
                .map(status ->
                        QuorumView.of(status, localState.stalled(), localState.wrongClocks(), localState.conflicts()));
    }
}
