package io.lograft.broker.mirror;

import io.lograft.client.MirrorFinding;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tells a dry run whether a promotion would be refused. It applies the rules of {@link ChangeOverRequest} in the order of
 * {@link MirrorChangeOver#run}, and leaves out what that would wait for or cure. Pure.
 */
public record PromotionForecast(ClusterImage image, Mirror mirror, ChangeOverRequest request) {
    /**
     * Returns why the promotion would be refused, or empty if nothing is known to stop it.
     *
     * @param source empty if the source's topics could not be read
     */
    public Optional<String> refusal(Optional<ChangeOverActions.SyncedTopics> source, List<MirrorFinding> findings) {
        Set<String> mirrored = request.topicsIn(image, TopicLink::isReadOnly);
        boolean isRunning = mirror.state() == Mirror.State.RUNNING;
        if (mirrored.isEmpty() && !(request.endsMirror() && isRunning)) {
            return Optional.empty();
        }
        if (!isRunning) {
            return Optional.of("mirror " + mirror.name() + " is paused; resume it first");
        }
        if (source.isEmpty()) {
            return Optional.of("the source's topics cannot be read. If the source is gone, fail over instead");
        }
        Set<String> afterSync = new TreeSet<>(mirrored);
        source.get().copied().stream()
                .filter(name -> request.endsMirror() && !source.get().skipped().containsKey(name))
                .forEach(afterSync::add);
        return request.refusalOf(source.get(), afterSync)
                .or(() -> ChangeOverRequest.failureIn(image, mirrored))
                .or(() -> request.refusalOf(findings.stream()
                        .filter(finding -> !wouldPass(finding, afterSync))
                        .toList()));
    }

    private static boolean wouldPass(MirrorFinding finding, Set<String> mirroredAfterSync) {
        return FindingKind.PARTITIONS_BEHIND.matches(finding)
                || FindingKind.PRODUCERS_WRITING.matches(finding)
                || (FindingKind.TOPIC_NOT_COPIED.matches(finding) && mirroredAfterSync.containsAll(finding.subjects()));
    }
}
