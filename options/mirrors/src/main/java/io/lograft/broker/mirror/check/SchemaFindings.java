package io.lograft.broker.mirror.check;

import io.lograft.broker.mirror.FindingKind;
import io.lograft.broker.mirror.SourceClusterMetadata;
import io.lograft.client.MirrorFinding;
import io.lograft.model.InternalTopic;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the schemas that consumers or producers would miss here. */
public record SchemaFindings(CheckedTopics topics) {
    /** The topics in which the registries of Lograft, Confluent or Karapace, and Apicurio keep their schemas. */
    private static final List<String> REGISTRY_TOPICS =
            List.of(InternalTopic.SCHEMAS.topicName(), "_schemas", "kafkasql-journal");

    /**
     * For a mirror without a registry. Kafka's protocol shows only whether the source has a registry's topic. A registry
     * whose topic is copied can move here with it, but the built-in one lacks its schemas even then.
     */
    public Stream<MirrorFinding> withoutRegistry(SourceClusterMetadata source) {
        if (isSettled()) {
            return Stream.empty();
        }
        Map<Boolean, List<String>> byIsCopied = REGISTRY_TOPICS.stream()
                .filter(name -> source.topics().containsKey(name))
                .collect(Collectors.partitioningBy(this::isCopied));
        return Stream.concat(
                FindingKind.SCHEMAS_NOT_COPIED.about(
                        byIsCopied.get(false),
                        "the mirror copies no schemas, but a registry keeps some in the source's topic",
                        "create the mirror with --schema-registry URL, or copy them with \"lograft schema import\" and accept this"),
                FindingKind.SCHEMAS_IN_TOPIC.about(
                        byIsCopied.get(true),
                        "the built-in registry lacks the schemas that another registry keeps in the copied topic",
                        "move that registry here, or copy its schemas with \"lograft schema import\""));
    }

    /** This cluster's own registry proves nothing, unless an operator has resumed its ids after the change-over. */
    private boolean isSettled() {
        return topics.hasEnded()
                && !topics.image().areSchemaIdsPaused()
                && topics.image().topic(InternalTopic.SCHEMAS.topicName()).isPresent();
    }

    /** A topic of the same name that this mirror has not made has other schemas. */
    private boolean isCopied(String registryTopic) {
        return topics.image()
                .topic(registryTopic)
                .flatMap(topic -> topics.image().mirrors().link(topic.id()))
                .filter(link -> link.mirror().equals(topics.mirror().name()))
                .isPresent();
    }

    /** {@code notes} are those of a copy of the source's registry. */
    public Stream<MirrorFinding> ofCopy(List<String> notes) {
        return notes.stream()
                .limit(FindingKind.SUBJECTS_MAX)
                .map(note -> FindingKind.SCHEMAS_NOT_COPIED.finding(
                        List.of(),
                        "the copy of the source's registry is incomplete: " + note,
                        "fix that at the source's registry, or register those schemas here after the change-over"));
    }
}
