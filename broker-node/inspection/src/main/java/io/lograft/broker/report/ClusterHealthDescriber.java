package io.lograft.broker.report;

import io.lograft.access.AccessEntry;
import io.lograft.client.ClusterDescription;
import io.lograft.client.ClusterHealth;
import io.lograft.client.QuorumDescription;
import io.lograft.metadata.access.AccessEntryValidator;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.model.Amount;
import io.lograft.model.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Derives the findings that the descriptions of a cluster and of its quorum show, the worst first. Pure. */
public final class ClusterHealthDescriber {
    private final ClusterHealth health;
    private final ClusterDescription cluster;
    private final List<Finding> findings = new ArrayList<>();

    private ClusterHealthDescriber(ClusterHealth health) {
        this.health = health;
        this.cluster = health.cluster();
    }

    static List<Finding> findings(ClusterHealth health) {
        ClusterHealthDescriber describer = new ClusterHealthDescriber(health);
        describer.addAll();
        return describer.findings;
    }

    private void addAll() {
        if (cluster.controllerId() < 0) {
            add(Finding.ofCluster(Problem.NO_CONTROLLER, "there is no controller"));
        }
        health.quorum().ifPresent(known -> addConflicts(known.conflicts()));
        List<Integer> fenced = cluster.brokers().stream()
                .filter(broker -> broker.isFenced() && !isDecommissioned(broker))
                .map(ClusterDescription.Broker::id)
                .toList();
        if (!fenced.isEmpty()) {
            add(Finding.ofBrokers(
                    Problem.BROKER_NOT_LIVE,
                    fenced,
                    brokers(fenced) + (fenced.size() == 1 ? " is" : " are") + " down"));
        }
        cluster.brokers().forEach(this::addSicknesses);
        health.quorum().ifPresent(known -> addVoters(known, fenced));
        if (cluster.voters().size() < cluster.gaps().wantedVoterCount()) {
            add(missingVoters());
        }
        List<Integer> unreachable = cluster.gaps().unreachableLeaders();
        if (!unreachable.isEmpty()) {
            add(Finding.ofBrokers(
                            Problem.LEADER_UNREACHABLE,
                            unreachable,
                            "Kafka clients cannot reach the partitions led by " + brokers(unreachable))
                    .withAdvice("each leader needs a Kafka listener with an advertised address of its own"));
        }
        cluster.brokers().forEach(this::addDirectories);
        addPartitions();
        addSingleVoter();
        addUnfinishedUpgrade();
        if (cluster.gaps().deletionsPaused()) {
            add(Finding.ofCluster(
                            Problem.DELETIONS_PAUSED, "retention and other deletions are paused, so the disks fill")
                    .withAdvice("check the topics and their settings, then run \"lograft metadata resume-deletions\""));
        }
    }

    private void add(Finding finding) {
        findings.add(finding.withSince(Optional.ofNullable(health.since().get(finding.kind()))));
    }

    private void addConflicts(QuorumDescription.Conflicts conflicts) {
        List<Integer> differing = conflicts.differingVoters();
        if (!differing.isEmpty()) {
            add(Finding.ofBrokers(
                            Problem.VOTERS_DIFFER,
                            differing,
                            "the metadata of " + brokers(differing) + " differs from the controller's")
                    .withAdvice("check the topics and ACLs. If they are right, run \"lograft metadata replace-voter "
                            + differing.getFirst() + "\". If not, stop all brokers, and run \"lograft metadata recover"
                            + " --ignore-newer\" on broker " + differing.getFirst()));
        }
        addOutdated(
                conflicts.withNewerMetadata(),
                "the metadata is older than its copy on ",
                "stop all brokers, and run \"lograft metadata recover\" there. To keep the older metadata, ");
        addOutdated(conflicts.withUnknownLogs(), "the metadata lacks some logs of ", "");
    }

    private void addOutdated(List<Integer> ids, String what, String betterAdvice) {
        if (!ids.isEmpty()) {
            add(Finding.ofBrokers(Problem.METADATA_OUTDATED, ids, what + brokers(ids))
                    .withDetail(", so groups and queues wait")
                    .withAdvice(betterAdvice + "import the unclaimed logs, reset the offsets of their groups, and run"
                            + " \"lograft metadata resume-deletions\""));
        }
    }

    private void addSicknesses(ClusterDescription.Broker broker) {
        for (ClusterDescription.Sickness sickness : broker.sicknesses()) {
            Finding finding = Finding.ofBrokers(Problem.BROKER_SICK, List.of(broker.id()), sickness.description());
            if (sickness.isOnProbation()) {
                findings.add(finding);
            } else {
                add(finding);
            }
        }
    }

    private void addDirectories(ClusterDescription.Broker broker) {
        List<Integer> place = List.of(broker.id());
        String has = "broker " + broker.id() + " has ";
        if (broker.offlineDirectories() > 0) {
            add(Finding.ofBrokers(
                    Problem.DIRECTORY_OFFLINE, place, has + directories(broker.offlineDirectories()) + " offline"));
        }
        if (broker.fullDirectories() > 0) {
            add(Finding.ofBrokers(
                    Problem.DIRECTORY_FULL, place, has + directories(broker.fullDirectories()) + " on a full disk"));
        }
    }

    private static String directories(int count) {
        return count + (count == 1 ? " log directory" : " log directories");
    }

    private void addPartitions() {
        ClusterDescription.Examples names = cluster.examples();
        partitions(Problem.OFFLINE, cluster.offlinePartitions(), "offline", names.offline())
                .map(offline -> cluster.gaps().awaitsResume()
                        ? offline.withDetail(", because the metadata was restored")
                                .withAdvice("start all brokers, then run \"lograft metadata resume\"")
                        : offline)
                .ifPresent(this::add);
        partitions(
                        Problem.BELOW_MINIMUM,
                        cluster.belowMinimumPartitions(),
                        cluster.belowMinimumPartitions() == 1
                                ? "below its minimum of in-sync replicas and refuses records"
                                : "below their minimum of in-sync replicas and refuse records",
                        names.belowMinimum())
                .ifPresent(this::add);
        partitions(
                        Problem.UNDER_REPLICATED,
                        cluster.underReplicatedPartitions(),
                        "under-replicated",
                        names.underReplicated())
                .ifPresent(this::add);
    }

    /** One voter in a cluster of three or more brokers may be intended, so it is only a note. */
    private void addSingleVoter() {
        if (cluster.voters().size() == 1
                && cluster.brokers().size() >= 3
                && cluster.gaps().wantedVoterCount() <= 1) {
            add(Finding.ofBrokers(
                            Problem.SINGLE_VOTER,
                            cluster.voters(),
                            brokers(cluster.voters())
                                    + " is the only voter, so no leader can be elected while it is down")
                    .withAdvice("run \"lograft metadata add-voter ID\" for two others"));
        }
    }

    /** An operator may hold the version back on purpose, so it is only a note. */
    private void addUnfinishedUpgrade() {
        int version = cluster.metadataVersion();
        if (version >= MetadataVersion.OLDEST_SERVED && version < MetadataVersion.LATEST) {
            add(Finding.ofCluster(
                            Problem.UPGRADE_UNFINISHED,
                            "the metadata version is " + version + ", so the protections of version "
                                    + MetadataVersion.LATEST + " are off")
                    .withAdvice(
                            "it rises once all brokers are upgraded, unless one has metadata.upgrade.auto=false. When you no longer need to"
                                    + " roll back, run \"lograft metadata upgrade\""));
        }
    }

    /** Returns a note if some ACLs can never match. */
    static List<Finding> neverMatching(List<AccessEntry> acls) {
        List<String> unmatched = AccessEntryValidator.neverMatching(acls);
        String more = unmatched.size() <= 1 ? "" : "; lograft security rules names " + (unmatched.size() - 1) + " more";
        return unmatched.stream()
                .limit(1)
                .map(first -> Finding.ofCluster(Problem.SECURITY, first + more))
                .toList();
    }

    /**
     * Returns whether a broker is drained and has neither a replica nor a vote, so that its being down is no problem.
     */
    private static boolean isDecommissioned(ClusterDescription.Broker broker) {
        return broker.isDraining() && broker.replicaCount() == 0 && !broker.isVoter();
    }

    /** Such as "broker 2" and "brokers 2, 3 and 5". */
    public static String brokers(List<Integer> ids) {
        int last = ids.size() - 1;
        return last == 0
                ? "broker " + ids.get(0)
                : ids.subList(0, last).stream()
                        .map(Object::toString)
                        .collect(Collectors.joining(", ", "brokers ", " and " + ids.get(last)));
    }

    private Finding missingVoters() {
        List<Integer> missing = cluster.gaps().missingVoters();
        Finding count = Finding.ofBrokers(
                Problem.VOTER_MISSING,
                missing,
                "the metadata quorum has " + cluster.voters().size() + " of "
                        + cluster.gaps().wantedVoterCount() + " voters");
        if (missing.isEmpty()) {
            return count.withDetail(", and survives no failure")
                    .withAdvice("run \"lograft metadata add-voter ID\" for another broker");
        }
        boolean isOne = missing.size() == 1;
        return count.withDetail(": " + brokers(missing) + (isOne ? " does" : " do") + " not vote")
                .withAdvice("run \"lograft metadata add-voter " + (isOne ? missing.get(0) + "\"" : "ID\" for each")
                        + ", or correct metadata.voters");
    }

    private void addVoters(QuorumDescription quorum, List<Integer> down) {
        for (QuorumDescription.Voter voter : quorum.voters()) {
            if (voter.hasNewDirectory()) {
                add(voter(voter, "runs with a new metadata directory, and cannot vote")
                        .withAdvice("if the old one is lost, run \"lograft metadata replace-voter " + voter.brokerId()
                                + "\""));
            } else if (voter.isSilent() && down.contains(voter.brokerId())) {
                add(voter(voter, "is silent"));
            } else if (voter.isSilent()) {
                add(voter(voter, "is silent although its broker is live")
                        .withAdvice("see that broker's /healthz, and check its Raft port"));
            }
            if (voter.isStalled()) {
                add(voter(voter, "is stalled"));
            }
        }
        for (QuorumDescription.Clock clock : quorum.wrongClocks()) {
            add(Finding.ofBrokers(
                    Problem.CLOCK_WRONG,
                    List.of(clock.brokerId()),
                    "the clock of broker " + clock.brokerId() + " is "
                            + Amount.ofSeconds(clock.ahead().abs().toSeconds())
                            + (clock.ahead().isNegative() ? " behind" : " ahead")));
        }
    }

    private static Finding voter(QuorumDescription.Voter voter, String state) {
        return Finding.ofBrokers(
                Problem.VOTER_UNAVAILABLE, List.of(voter.brokerId()), "voter " + voter.brokerId() + " " + state);
    }

    /** Ids of the voters that the leader does not hear. */
    public static List<Integer> silentVoters(QuorumDescription quorum) {
        return quorum.voters().stream()
                .filter(QuorumDescription.Voter::isSilent)
                .map(QuorumDescription.Voter::brokerId)
                .toList();
    }

    private static Optional<Finding> partitions(Problem kind, int count, String state, List<String> names) {
        String examples = names.isEmpty() ? "" : " (" + Amount.some(names, count) + ")";
        return count == 0
                ? Optional.empty()
                : Optional.of(Finding.ofCluster(kind, Amount.present(count, "partition") + " " + state + examples));
    }
}
