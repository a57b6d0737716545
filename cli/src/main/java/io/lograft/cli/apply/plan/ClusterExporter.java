package io.lograft.cli.apply.plan;

import io.lograft.cli.apply.model.ClusterSnapshot;
import io.lograft.cli.apply.model.DeclarationSection;
import io.lograft.cli.apply.model.DeclaredSettings;
import io.lograft.cli.apply.model.ExportDocument;
import io.lograft.model.ReplacedNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Turns a snapshot into the file that gives an empty cluster the same state. The order of the result is fixed. */
public final class ClusterExporter {
    private final ClusterSnapshot cluster;
    private final List<String> omissions = new ArrayList<>();

    /**
     * The result of an export.
     *
     * @param omissions what the cluster has, and a file cannot express
     */
    public record Export(ExportDocument document, List<String> omissions) {}

    private ClusterExporter(ClusterSnapshot cluster) {
        this.cluster = cluster;
    }

    public static Export export(ClusterSnapshot cluster, Set<DeclarationSection> sections) {
        ClusterExporter exporter = new ClusterExporter(cluster);
        AccessExporter access = new AccessExporter(cluster.access(), exporter.omissions);
        ExportDocument document = new ExportDocument(
                section(sections, DeclarationSection.SETTINGS, exporter::settings),
                section(sections, DeclarationSection.TOPICS, exporter::topics),
                section(sections, DeclarationSection.QUEUES, exporter::queues),
                section(sections, DeclarationSection.SUBJECTS, new SubjectExporter(cluster.registry())::subjects),
                section(sections, DeclarationSection.ROLES, access::roles),
                section(sections, DeclarationSection.ACLS, access::acls),
                section(sections, DeclarationSection.QUOTAS, access::quotas));
        return new Export(document, List.copyOf(exporter.omissions));
    }

    private static <T> Optional<T> section(
            Set<DeclarationSection> wanted, DeclarationSection one, Supplier<T> content) {
        return wanted.contains(one) ? Optional.of(content.get()) : Optional.empty();
    }

    private Map<String, String> settings() {
        new TreeSet<>(cluster.settings().hidden())
                .forEach(key -> omissions.add("setting " + key + ", because every live broker has its own value"));
        return readable(DeclaredSettings.CLUSTER, cluster.settings().own()).orElse(Map.of());
    }

    private List<ExportDocument.Topic> topics() {
        List<ExportDocument.Topic> topics = new ArrayList<>();
        for (ClusterSnapshot.Topic topic : cluster.topics().values()) {
            if (ReplacedNames.isReplaced(topic.name())) {
                omissions.add("topic " + topic.name() + ", because only a restore can give a topic that name");
            } else if (!topic.isInternal()) {
                topics.add(new ExportDocument.Topic(
                        topic.name(),
                        topic.partitionCount(),
                        topic.replicaCount(),
                        readable(DeclaredSettings.TOPIC, topic.own())));
            }
        }
        return topics;
    }

    private List<ExportDocument.Queue> queues() {
        List<ExportDocument.Queue> queues = new ArrayList<>();
        for (ClusterSnapshot.Queue queue : cluster.queues().values()) {
            queue.topics().stream()
                    .filter(queue.missingTopics()::contains)
                    .forEach(topic ->
                            omissions.add("topic " + topic + " of queue " + queue.name() + ", because it is deleted"));
            queues.add(new ExportDocument.Queue(
                    queue.name(),
                    queue.existingTopics().stream()
                            .filter(topic -> !ReplacedNames.isReplaced(topic))
                            .sorted()
                            .toList(),
                    readable(DeclaredSettings.QUEUE, NewQueueDefaults.deviations(queue, cluster.settings()))));
        }
        return queues;
    }

    private static Optional<Map<String, String>> readable(DeclaredSettings kind, Map<String, String> plain) {
        Map<String, String> values = new TreeMap<>(plain);
        values.keySet().removeIf(key -> !kind.isDeclarable(key));
        values.replaceAll(kind::readable);
        return values.isEmpty() ? Optional.empty() : Optional.of(values);
    }
}
