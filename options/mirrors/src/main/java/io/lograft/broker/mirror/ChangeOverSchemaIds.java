package io.lograft.broker.mirror;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.client.MirrorFinding;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.Mirror;
import io.lograft.model.TopicId;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * The step of a {@link MirrorChangeOver} that keeps this cluster from giving a schema id which the source has given. It
 * skips the ids or pauses them, and returns notes for the operator. Owned by: the change-over's task.
 *
 * @param topics those that become writable
 */
record ChangeOverSchemaIds(
        ChangeOverActions actions, ChangeOverRetries retries, Mirror mirror, Collection<TopicId> topics) {
    /** {@code accepted} has the findings of the promotion's check. */
    List<String> beforePromotion(List<MirrorFinding> accepted) {
        return mayLackSchemas(accepted) ? pause() : List.of();
    }

    /** The lost source may have given ids since the last copy. */
    List<String> beforeFailover() {
        if (!mirror.source().registryUrl().isEmpty()) {
            return skip();
        }
        return actions.lastFindings().map(ChangeOverSchemaIds::mayLackSchemas).orElse(true) ? pause() : List.of();
    }

    private static boolean mayLackSchemas(List<MirrorFinding> findings) {
        return findings.stream().anyMatch(FindingKind::mayLackSchemas);
    }

    /** A failover must not wait for the registry's log, so it pauses the ids if they cannot be skipped now. */
    private List<String> skip() {
        if (!actions.image().supports(Feature.PAUSED_SCHEMA_IDS)) {
            retries.run(() -> actions.skipSchemaIds(jumpCount()), ChangeOverRetries::mayPass);
            return List.of();
        }
        try {
            actions.skipSchemaIds(jumpCount());
            return List.of();
        } catch (RequestFailedException failure) {
            return Stream.concat(Stream.of(failure.getMessage()), pause().stream())
                    .toList();
        }
    }

    /** The pause is in the metadata, so that a change-over does not depend on a registry that may not exist yet. */
    private List<String> pause() {
        if (!actions.image().supports(Feature.PAUSED_SCHEMA_IDS)) {
            return List.of("below metadata version " + Feature.PAUSED_SCHEMA_IDS.version()
                    + ", a new schema may get an id that the copied records use; run \"lograft schema import\" first");
        }
        retries.run(() -> actions.pauseSchemaIds(jumpCount()), ChangeOverRetries::mayPass);
        return List.of(
                "the copied records may name schemas that this cluster lacks, so its registry gives no ids; bring them"
                        + " with \"lograft schema import\", and then run \"lograft schema config --mode READWRITE\"");
    }

    private int jumpCount() {
        return SourceSchemaIds.jumpCount(actions.image(), topics);
    }
}
