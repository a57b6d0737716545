package io.lograft.broker.controller;

import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Checks whether the cluster can upgrade to a later {@link MetadataVersion}, which all voters and all live brokers must
 * support. A broker that later returns with too old a build is refused. Pure.
 */
final class MetadataUpgradeChecker {
    private MetadataUpgradeChecker() {}

    /**
     * Why the version must not rise by itself. It also waits for a broker without a vote that is down, which may be in the
     * middle of its upgrade, and may have to go back.
     */
    static Optional<String> reasonToWait(
            int version, ClusterImage image, Collection<BrokerId> voters, Map<BrokerId, Integer> known) {
        return blockedReason(version, image, voters, known)
                .or(() -> image.brokers().keySet().stream()
                        .filter(broker -> !known.containsKey(broker))
                        .findFirst()
                        .map(broker -> "broker " + broker + " is down; start it, or run: lograft metadata upgrade"));
    }

    /**
     * Why the version cannot be raised to this one; empty where it can.
     *
     * @param known the last version that each broker with a session knows
     */
    static Optional<String> blockedReason(
            int version, ClusterImage image, Collection<BrokerId> voters, Map<BrokerId, Integer> known) {
        if (image.clusterId().isEmpty() || voters.isEmpty()) {
            return Optional.of("the cluster is not formed yet");
        }
        SortedSet<BrokerId> needed = new TreeSet<>(voters);
        needed.addAll(known.keySet());
        image.brokers().values().stream().filter(BrokerImage::isLive).forEach(broker -> needed.add(broker.id()));
        for (BrokerId broker : needed) {
            if (!known.containsKey(broker)) {
                return Optional.of(
                        "broker " + broker + " is not connected, so its version is unknown; start it if it is down");
            }
            if (known.get(broker) < version) {
                return Optional.of("broker " + broker + " runs a build that does not know metadata version " + version);
            }
        }
        return Optional.empty();
    }
}
