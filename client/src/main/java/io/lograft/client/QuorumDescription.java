package io.lograft.client;

import java.time.Duration;
import java.util.List;

/**
 * The metadata quorum as its leader sees it.
 *
 * <pre>{@code
 * QuorumDescription quorum = admin.describeQuorum();
 * System.out.println("leader " + quorum.leaderId() + " in term " + quorum.term());
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param leaderId broker id of the Raft leader, -1 while there is none
 * @param wrongClocks brokers whose clocks are more than a minute from those of most brokers
 * @param conflicts the brokers whose metadata or logs contradict the controller's metadata
 */
public record QuorumDescription(
        int leaderId,
        long term,
        long commitIndex,
        long appliedIndex,
        long snapshotIndex,
        List<Voter> voters,
        List<Clock> wrongClocks,
        Conflicts conflicts) {
    private static final long SILENT_MS_MAX = 2_000;

    /**
     * The ids of the brokers that contradict the controller's metadata. Deletions are paused while there are any.
     *
     * <pre>{@code
     * quorum.conflicts().differingVoters().forEach(id -> System.out.println("replace voter " + id));
     * }</pre>
     *
     * @param differingVoters their metadata differs from the controller's
     * @param withNewerMetadata their log directories have a newer copy of the metadata than the quorum
     * @param withUnknownLogs they have logs that neither the restored metadata nor their copy of it lists
     */
    public record Conflicts(
            List<Integer> differingVoters, List<Integer> withNewerMetadata, List<Integer> withUnknownLogs) {}

    /**
     * A broker whose clock is wrong. Records that are sent to it may be refused for their timestamps.
     *
     * <pre>{@code
     * quorum.wrongClocks().forEach(clock -> System.out.println("set the clock of broker " + clock.brokerId()));
     * }</pre>
     *
     * @param ahead of the clocks of most brokers; negative where it is behind
     */
    public record Clock(int brokerId, Duration ahead) {}

    /**
     * The quorum after a change of its voters or its leader.
     *
     * <pre>{@code
     * QuorumDescription.Change change = admin.addVoter(4, Duration.ofSeconds(30));
     * System.out.println("metadata.voters=" + String.join(",", change.voters()));
     * }</pre>
     *
     * @param leaderId broker id of the controller, -1 while there is none
     * @param voters each as {@code id@host:raftPort/grpcPort}, an entry of {@code metadata.voters}
     */
    public record Change(int leaderId, List<String> voters) {}

    /**
     * A member of the quorum.
     *
     * <pre>{@code
     * long worst = quorum.voters().stream().mapToLong(QuorumDescription.Voter::lag).max().orElse(0);
     * }</pre>
     *
     * @param address {@code host:port} of its Raft server
     * @param matchIndex last log index known to be on it, -1 where not known
     * @param lag how many entries it is behind the leader's commit index
     * @param silentMs milliseconds since the leader heard from it, 0 for the leader, -1 where not known
     * @param isStalled it responds, but its log does not advance; it should be replaced
     * @param directoryId a prefix of its metadata directory's id, which identifies the voter together with the broker
     *     id
     * @param hasNewDirectory it is silent because its broker now runs with another metadata directory; it should be
     *     replaced
     */
    public record Voter(
            int brokerId,
            String address,
            long matchIndex,
            long lag,
            long silentMs,
            boolean isStalled,
            String directoryId,
            boolean hasNewDirectory) {

        /**
         * Returns true if the leader has not heard from the voter for several heartbeats, so it is down or unreachable.
         */
        public boolean isSilent() {
            return silentMs > SILENT_MS_MAX;
        }
    }
}
