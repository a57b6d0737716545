package io.lograft.broker.monitoring.mirror;

import io.lograft.broker.mirror.MirrorCopies;
import io.lograft.broker.monitoring.BrokerHealthObserver;
import io.lograft.broker.monitoring.HealthObservations;
import io.lograft.model.Problem;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.CopyStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reports the running mirrors that have failed, copy nothing or are behind.
 *
 * @param copies the partitions that this broker leads, by mirror
 * @param overdueSyncsMs for how long the copying of offsets, topics and ACLs has been due, by mirror and part
 * @param uncopiedTopics why selected topics are not copied, by mirror and topic
 */
public record MirrorHealthObserver(
        Supplier<Map<String, List<CopyStatus>>> copies,
        Supplier<Map<String, Map<String, Long>>> overdueSyncsMs,
        Supplier<Map<String, Map<String, String>>> uncopiedTopics)
        implements BrokerHealthObserver.Source {
    @Override
    public void observe(HealthObservations observations) {
        copies.get().forEach((mirror, partitions) -> partitions.forEach(copy -> observe(mirror, copy, observations)));
        uncopiedTopics
                .get()
                .forEach((mirror, topics) -> topics.forEach((topic, reason) -> observations.addCondition(
                        Problem.MIRROR_FAILED,
                        Optional.empty(),
                        "the copying of topic " + topic + " by mirror " + mirror,
                        reason)));
        overdueSyncsMs
                .get()
                .forEach((mirror, parts) -> parts.forEach((part, overdueMs) -> observations.addDelay(
                        Problem.MIRROR_STALLED,
                        Optional.empty(),
                        "the copying of " + part + " by mirror " + mirror,
                        overdueMs,
                        "")));
    }

    private static void observe(String mirror, CopyStatus copy, HealthObservations observations) {
        Optional<TopicPartition> partition = Optional.of(MirrorCopies.partition(copy));
        String subject = "mirror " + mirror;
        switch (copy.getState()) {
            case MirrorCopies.FAILED ->
                observations.addCondition(Problem.MIRROR_FAILED, partition, subject, copy.getNote());
            // The lag would not do, because it is also large during a first copy and after a pause.
            case MirrorCopies.WAITING ->
                observations.addCondition(Problem.MIRROR_STALLED, partition, subject, copy.getNote());
            case MirrorCopies.MIRRORING ->
                observations.addDelay(Problem.MIRROR_BEHIND, partition, subject, copy.getLagMs(), "");
            default -> {}
        }
    }
}
