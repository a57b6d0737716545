package io.lograft.broker.report;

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
import java.util.stream.Collectors;

/** Derives a cluster's health problems from its description, as sentences for operators, the worst first. Pure. */
public final class ClusterHealthDescriber {

    private ClusterHealthDescriber() {}

    /**
     * Returns one sentence for each problem, or none for a healthy cluster.
     *
     * @param quorum empty if no broker could describe the metadata quorum
     * @param ages how long each kind of problem has lasted, if known
     */
    public static List<String> findings(
            ClusterDescription cluster, Optional<QuorumDescription> quorum, Map<Problem, Duration> ages) {
        Function<Problem, String> age = problem -> ages.containsKey(problem)
                ? " for " + Amount.ofSeconds(ages.get(problem).toSeconds())
                : "";
        List<String> findings = new ArrayList<>();
        if (cluster.controllerId() < 0) {
            findings.add("there is no controller" + age.apply(Problem.NO_CONTROLLER));
        }
        List<Integer> fenced = cluster.brokers().stream()
                .filter(broker -> broker.isFenced() && !isDecommissioned(broker))
                .map(ClusterDescription.Broker::id)
                .toList();
        if (!fenced.isEmpty()) {
            findings.add(brokers(fenced) + (fenced.size() == 1 ? " is" : " are") + " down"
                    + age.apply(Problem.BROKER_NOT_LIVE));
        }
        String sickFor = age.apply(Problem.BROKER_SICK);
        cluster.brokers().stream()
                .flatMap(broker -> broker.sicknesses().stream())
                .forEach(sickness -> findings.add(
                        sickness.description() + (sickFor.isEmpty() || sickness.isOnProbation() ? "" : "," + sickFor)));
        quorum.ifPresent(known -> addVoters(known, fenced, findings));
        if (cluster.voters().size() < cluster.gaps().wantedVoterCount()) {
            findings.add(missingVoters(cluster, age.apply(Problem.VOTER_MISSING)));
        }
        if (!cluster.gaps().unreachableLeaders().isEmpty()) {
            findings.add("Kafka clients cannot reach the partitions led by "
                    + brokers(cluster.gaps().unreachableLeaders())
                    + age.apply(Problem.LEADER_UNREACHABLE)
                    + " (each leader needs a Kafka listener with an advertised address of its own)");
        }
        for (ClusterDescription.Broker broker : cluster.brokers()) {
            if (broker.offlineDirectories() > 0) {
                findings.add("broker " + broker.id() + " has " + broker.offlineDirectories()
                        + " log directories offline" + age.apply(Problem.DIRECTORY_OFFLINE));
            }
            if (broker.fullDirectories() > 0) {
                findings.add("broker " + broker.id() + " has " + broker.fullDirectories()
                        + " log directories whose disks are full" + age.apply(Problem.DIRECTORY_FULL));
            }
        }
        ClusterDescription.Examples names = cluster.examples();
        String remedy = cluster.gaps().awaitsResume()
                ? ", because the metadata was restored (start all brokers, then run \"lograft metadata resume\")"
                : "";
        addPartitions(
                cluster.offlinePartitions(), "offline", names.offline(), age.apply(Problem.OFFLINE) + remedy, findings);
        addPartitions(
                cluster.belowMinimumPartitions(),
                cluster.belowMinimumPartitions() == 1
                        ? "below its minimum of in-sync replicas and refuses records"
                        : "below their minimum of in-sync replicas and refuse records",
                names.belowMinimum(),
                age.apply(Problem.BELOW_MINIMUM),
                findings);
        addPartitions(
                cluster.underReplicatedPartitions(),
                "under-replicated",
                names.underReplicated(),
                age.apply(Problem.UNDER_REPLICATED),
                findings);
        if (cluster.gaps().deletionsPaused()) {
            findings.add("retention and other deletions are paused, so the disks fill (check the topics and their"
                    + " settings, then run \"lograft metadata resume-deletions\")");
        }
        return findings;
    }

    /**
     * Returns a note if a cluster of three or more brokers has only one voter. That may be intended, so it does not
     * make the cluster unhealthy.
     */
    public static Optional<String> singleVoterNote(ClusterDescription cluster) {
        boolean isAtRisk = cluster.voters().size() == 1 && cluster.brokers().size() >= 3;
        return isAtRisk && cluster.gaps().wantedVoterCount() <= 1
                ? Optional.of("broker " + cluster.voters().get(0) + " is the only voter, so no leader can be elected"
                        + " while it is down (run \"lograft metadata add-voter ID\" for two others)")
                : Optional.empty();
    }

    /**
     * Returns whether a broker is drained and has neither a replica nor a vote, so that its being down is no problem.
     */
    private static boolean isDecommissioned(ClusterDescription.Broker broker) {
        return broker.isDraining() && broker.replicaCount() == 0 && !broker.isVoter();
    }

    /** Such as "broker 2" and "brokers 2, 3 and 5". */
    static String brokers(List<Integer> ids) {
        int last = ids.size() - 1;
        return last == 0
                ? "broker " + ids.get(0)
                : ids.subList(0, last).stream()
                        .map(Object::toString)
                        .collect(Collectors.joining(", ", "brokers ", " and " + ids.get(last)));
    }

    private static String missingVoters(ClusterDescription cluster, String age) {
        List<Integer> missing = cluster.gaps().missingVoters();
        String count = "the metadata quorum has " + cluster.voters().size() + " of "
                + cluster.gaps().wantedVoterCount() + " voters" + age;
        if (missing.isEmpty()) {
            return count + ", and survives no failure (run \"lograft metadata add-voter ID\" for another broker)";
        }
        boolean isOne = missing.size() == 1;
        return count + ": " + brokers(missing) + (isOne ? " does" : " do")
                + " not vote (run \"lograft metadata add-voter " + (isOne ? missing.get(0) + "\"" : "ID\" for each")
                + ", or correct metadata.voters)";
    }

    private static void addVoters(QuorumDescription quorum, List<Integer> down, List<String> findings) {
        for (QuorumDescription.Voter voter : quorum.voters()) {
            String name = "voter " + voter.brokerId();
            String replace = "\"lograft metadata replace-voter " + voter.brokerId() + "\"";
            if (voter.hasNewDirectory()) {
                findings.add(name + " runs with a new metadata directory, and cannot vote (if the old one is lost, run "
                        + replace + ")");
            } else if (voter.isSilent() && down.contains(voter.brokerId())) {
                findings.add(name + " is silent");
            } else if (voter.isSilent()) {
                findings.add(name + " is silent although its broker is live (see that broker's /healthz, and check its"
                        + " Raft port)");
            }
            if (voter.isStalled()) {
                findings.add(name + " is stalled");
            }
        }
        for (QuorumDescription.Clock clock : quorum.wrongClocks()) {
            findings.add("the clock of broker " + clock.brokerId() + " is "
                    + Amount.ofSeconds(clock.ahead().abs().toSeconds())
                    + (clock.ahead().isNegative() ? " behind" : " ahead"));
        }
    }

    /** Ids of the voters that the leader does not hear. */
    public static List<Integer> silentVoters(QuorumDescription quorum) {
        return quorum.voters().stream()
                .filter(QuorumDescription.Voter::isSilent)
                .map(QuorumDescription.Voter::brokerId)
                .toList();
    }

    private static void addPartitions(int count, String state, List<String> names, String age, List<String> findings) {
        if (count > 0) {
            String examples = names.isEmpty() ? "" : " (" + Amount.some(names, count) + ")";
            findings.add(Amount.present(count, "partition") + " " + state + examples + age);
        }
    }
}
