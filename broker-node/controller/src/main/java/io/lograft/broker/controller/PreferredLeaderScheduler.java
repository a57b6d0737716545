package io.lograft.broker.controller;

import io.lograft.metadata.control.PreferredLeaderElector;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Schedules preferred leader elections after a broker returns. A broker that has just started is slow, because its code
 * is not JIT-compiled yet and its page cache is empty. So it stays a follower for a while, and then takes back its
 * leaderships gradually.
 *
 * <p>A delay starts once the broker could lead one of its preferred partitions, or has all its replicas in sync. From
 * the first periodic check after that delay, the broker gets leaderships in steps of 2, 4, 8, 16, and then 20 at a
 * time.
 *
 * <pre>
 * broker returns ──▶ catches up ──▶ delay ──▶ next check ──▶ elections in growing steps
 * </pre>
 *
 * <p>Every voter of the metadata quorum observes the brokers, so that a new controller knows which have just returned.
 * Pure; not thread-safe.
 */
final class PreferredLeaderScheduler {
    /** The time between two steps, and between two calls of {@link #observe}. */
    static final long STEP_MS = 1_000;

    private static final int FIRST_STEP_COUNT = 2;
    private static final int STEP_COUNT_MAX = 20;
    private static final long CATCHING_UP = Long.MAX_VALUE;

    private final PreferredLeaderSettings settings;
    private final Map<BrokerId, RampUp> rampUps = new HashMap<>();
    private long nextCheckMs;

    /** A broker's progress in taking back its leaderships, while it stays available under one registration. */
    private static final class RampUp {
        private final long epoch;
        private long mayLeadMs = CATCHING_UP;
        private int stepCount = FIRST_STEP_COUNT;

        private RampUp(long epoch) {
            this.epoch = epoch;
        }
    }

    PreferredLeaderScheduler(PreferredLeaderSettings settings, long nowMs) {
        this.settings = settings;
        this.nextCheckMs = nowMs + settings.checkIntervalMs();
    }

    /** Notices the brokers that have left, returned or caught up. */
    void observe(ClusterImage image, long nowMs) {
        if (!settings.isEnabled()) {
            return;
        }
        rampUps.entrySet()
                .removeIf(stay -> image.broker(stay.getKey())
                        .filter(broker -> broker.isAvailable() && broker.epoch() == stay.getValue().epoch)
                        .isEmpty());
        image.brokers().values().stream()
                .filter(BrokerImage::isAvailable)
                .forEach(broker -> rampUps.computeIfAbsent(broker.id(), id -> new RampUp(broker.epoch())));
        if (rampUps.values().stream().noneMatch(rampUp -> rampUp.mayLeadMs == CATCHING_UP)) {
            return;
        }
        Map<BrokerId, List<PartitionId>> misplaced = PreferredLeaderElector.misplaced(image);
        rampUps.forEach((broker, rampUp) -> {
            if (rampUp.mayLeadMs == CATCHING_UP && (misplaced.containsKey(broker) || isInSync(broker, image))) {
                rampUp.mayLeadMs = nowMs + settings.delayMs();
            }
        });
    }

    private static boolean isInSync(BrokerId broker, ClusterImage image) {
        return image.hostedTopics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(partition ->
                        !partition.isReplica(broker) || partition.isr().contains(broker));
    }

    /**
     * Returns the partitions whose preferred replicas should lead now. Once a check has started the steps, they
     * continue until none is left, so a long interval delays them but does not slow them.
     */
    List<PartitionId> nextStep(ClusterImage image, long nowMs) {
        if (!settings.isEnabled() || nowMs < nextCheckMs) {
            return List.of();
        }
        List<PartitionId> chosen = new ArrayList<>();
        PreferredLeaderElector.misplaced(image).forEach((broker, partitions) -> {
            RampUp rampUp = rampUps.get(broker);
            if (rampUp != null && nowMs >= rampUp.mayLeadMs) {
                chosen.addAll(partitions.subList(0, Math.min(rampUp.stepCount, partitions.size())));
                rampUp.stepCount = Math.min(STEP_COUNT_MAX, rampUp.stepCount * 2);
            }
        });
        nextCheckMs = chosen.isEmpty() ? nowMs + settings.checkIntervalMs() : nowMs;
        return chosen;
    }
}
