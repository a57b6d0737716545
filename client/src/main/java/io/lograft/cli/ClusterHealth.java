package io.lograft.cli;

import io.lograft.client.ClusterDescription;
import io.lograft.client.QuorumDescription;
import io.lograft.model.Amount;
import io.lograft.model.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The problems of a cluster, in words for a person, the worst first. Pure. */
final class ClusterHealth {

    private ClusterHealth() {}

    /**
     * One sentence for each trouble; empty for a healthy cluster.
     *
     * @param quorum empty where no broker could describe the metadata quorum
     * @param ages how long each kind of trouble has lasted, as far as that is known
     */
    static List<String> troubles(
            ClusterDescription cluster, Optional<QuorumDescription> quorum, Map<Problem, Duration> ages) {
        Function<Problem, String> age = problem -> ages.containsKey(problem) ? " for " + text(ages.get(problem)) : "";
        List<String> troubles = new ArrayList<>();
        if (cluster.controllerId() < 0) {
            troubles.add("there is no controller" + age.apply(Problem.NO_CONTROLLER));
        }
        List<Integer> fenced = cluster.brokers().stream()
                .filter(broker -> broker.isFenced() && !isTakenOut(broker))
                .map(ClusterDescription.Broker::id)
                .toList();
        if (!fenced.isEmpty()) {
            troubles.add("brokers not live: " + Table.numbers(fenced) + age.apply(Problem.BROKER_NOT_LIVE));
        }
        quorum.ifPresent(known -> addVoters(known, troubles));
        for (ClusterDescription.Broker broker : cluster.brokers()) {
            if (broker.offlineDirectories() > 0) {
                troubles.add("broker " + broker.id() + " has " + broker.offlineDirectories()
                        + " log directories offline" + age.apply(Problem.DIRECTORY_OFFLINE));
            }
            if (broker.fullDirectories() > 0) {
                troubles.add("broker " + broker.id() + " has " + broker.fullDirectories()
                        + " log directories whose disks are full" + age.apply(Problem.DIRECTORY_FULL));
            }
        }
        ClusterDescription.Examples names = cluster.examples();
        addPartitions(cluster.offlinePartitions(), "offline", names.offline(), age.apply(Problem.OFFLINE), troubles);
        addPartitions(
                cluster.belowMinimumPartitions(),
                "below their minimum of in-sync replicas and refuse records",
                names.belowMinimum(),
                age.apply(Problem.BELOW_MINIMUM),
                troubles);
        addPartitions(
                cluster.underReplicatedPartitions(),
                "under-replicated",
                names.underReplicated(),
                age.apply(Problem.UNDER_REPLICATED),
                troubles);
        return troubles;
    }

    /** The broker was drained and has neither a replica nor a vote, so it is not missed: as after a decommission. */
    private static boolean isTakenOut(ClusterDescription.Broker broker) {
        return broker.isDraining() && broker.replicaCount() == 0 && !broker.isVoter();
    }

    private static void addVoters(QuorumDescription quorum, List<String> troubles) {
        silentVoters(quorum).forEach(id -> troubles.add("voter " + id + " is silent"));
        quorum.voters().stream()
                .filter(QuorumDescription.Voter::isStalled)
                .forEach(voter -> troubles.add("voter " + voter.brokerId() + " is stalled"));
        for (QuorumDescription.Clock clock : quorum.wrongClocks()) {
            troubles.add("the clock of broker " + clock.brokerId() + " is "
                    + text(clock.ahead().abs()) + (clock.ahead().isNegative() ? " behind" : " ahead"));
        }
    }

    /** Ids of the voters that the leader does not hear. */
    static List<Integer> silentVoters(QuorumDescription quorum) {
        return quorum.voters().stream()
                .filter(QuorumDescription.Voter::isSilent)
                .map(QuorumDescription.Voter::brokerId)
                .toList();
    }

    private static String text(Duration time) {
        return time.compareTo(Duration.ofHours(2)) >= 0
                ? time.toHours() + " h"
                : time.compareTo(Duration.ofMinutes(2)) >= 0 ? time.toMinutes() + " min" : time.toSeconds() + " s";
    }

    private static void addPartitions(int count, String state, List<String> names, String age, List<String> troubles) {
        if (count > 0) {
            String examples = names.isEmpty() ? "" : " (" + Amount.some(names, count) + ")";
            troubles.add(Amount.present(count, "partition") + " " + state + examples + age);
        }
    }
}
