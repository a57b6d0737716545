package io.lograft.cli.kubernetes;

import io.lograft.client.ClusterDescription;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.model.Amount;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks whether scaling down or restarting the brokers' StatefulSet would harm the cluster. Each check returns its
 * reasons, or an empty list if the change is safe.
 */
final class StatefulSetChangeChecker {
    private StatefulSetChangeChecker() {}

    static List<String> scaleDownRisks(List<ClusterDescription.Broker> brokers, int from, int to) {
        List<String> risks = new ArrayList<>();
        for (ClusterDescription.Broker broker : leaving(brokers, from, to)) {
            String who = "broker " + broker.id();
            if (broker.replicaCount() > 0) {
                risks.add(holdsReplicas(broker));
            } else if (!broker.isFenced() && !broker.isDraining()) {
                risks.add(who + " may get replicas of new topics at any moment" + decommission(broker));
            }
            if (broker.isVoter()) {
                risks.add(who + " is a voter (run \"lograft metadata remove-voter " + broker.id() + "\")");
            }
        }
        return risks;
    }

    /**
     * Checks only that the leaving brokers hold no replicas. Use it right after decommissioning, when the responding
     * broker may not know of the voter changes yet.
     */
    static List<String> replicaLossRisks(List<ClusterDescription.Broker> brokers, int from, int to) {
        return leaving(brokers, from, to).stream()
                .filter(broker -> broker.replicaCount() > 0)
                .map(StatefulSetChangeChecker::holdsReplicas)
                .toList();
    }

    private static String holdsReplicas(ClusterDescription.Broker broker) {
        return "broker " + broker.id() + " holds " + Amount.of(broker.replicaCount(), "replica") + decommission(broker);
    }

    private static String decommission(ClusterDescription.Broker broker) {
        return " (run \"lograft broker decommission " + broker.id() + "\")";
    }

    /** The brokers whose pods would be removed. Kubernetes removes those with the highest numbers, whatever they hold. */
    static List<ClusterDescription.Broker> leaving(List<ClusterDescription.Broker> brokers, int from, int to) {
        return brokers.stream()
                .filter(broker -> broker.id() >= to && broker.id() < from)
                .toList();
    }

    /** The first pod of this version would refuse to join a cluster that runs at too old a metadata version. */
    static List<String> versionRisks(String statefulSet, int metadataVersion) {
        return metadataVersion >= MetadataVersion.OLDEST_SERVED
                ? List.of()
                : List.of(MetadataVersion.describeTooOld(metadataVersion)
                        + ". To stop all brokers: kubectl scale statefulset/" + statefulSet + " --replicas=0");
    }

    /**
     * A rolling update goes from the highest pod down, and waits only for the pods above the next one. So it would stop a
     * working broker while a lower one is down. If only the highest pods are down, the update replaces them first, which
     * is how a bad change is undone.
     *
     * @param isReady for each pod that stays, by its number
     */
    static List<String> restartRisks(String statefulSet, List<Boolean> isReady) {
        List<String> risks = new ArrayList<>();
        for (int pod = 0; pod < isReady.lastIndexOf(true); pod++) {
            if (!isReady.get(pod)) {
                risks.add("pod " + statefulSet + "-" + pod
                        + " is not ready, and a rolling restart would stop a second broker");
            }
        }
        return risks;
    }
}
