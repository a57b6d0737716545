package io.lograft.cli.apply.file;

import io.lograft.cli.apply.model.DeclarationSection;
import io.lograft.cli.apply.model.Declarations;
import io.lograft.cli.apply.model.DeclaredSettings;
import io.lograft.cli.apply.model.FilePosition;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Joins the documents of all files of a run into one {@link Declarations}. Throws CliFailure at the first mistake. */
public final class DeclarationParser {
    private static final List<String> KEYS = Stream.concat(
                    Stream.of(DeclarationSection.values()).map(DeclarationSection::word),
                    Stream.of(OwnedNamesParser.KEY))
            .toList();

    /** The keys that begin the files of Strimzi, Jikkou, JulieOps, kafka-gitops and topicctl. */
    private static final Set<String> FOREIGN_KEYS = Set.of(
            "apiVersion",
            "kind",
            "spec",
            "meta",
            "context",
            "projects",
            "services",
            "customUserAcls",
            "customServiceAcls");

    private final DeclaredNameTracker names = new DeclaredNameTracker();
    private final DeclaredAccessParser access = new DeclaredAccessParser(names);
    private final Set<DeclarationSection> sections = EnumSet.noneOf(DeclarationSection.class);
    private final OwnedNamesParser owned = new OwnedNamesParser();
    private final DeclarationSizeLimits limits = new DeclarationSizeLimits();
    private final SortedMap<String, Declarations.Value> settings = new TreeMap<>();
    private final List<Declarations.Topic> topics = new ArrayList<>();
    private final List<Declarations.Queue> queues = new ArrayList<>();
    private final List<Declarations.Subject> subjects = new ArrayList<>();

    /**
     * Adds the text of a file.
     *
     * @param file its name in messages
     * @param directory the names of its schema files are relative to this
     */
    public DeclarationParser add(String file, Path directory, String text) {
        for (YamlNode document : YamlTreeParser.documents(file, text, limits)) {
            refuseForeign(document);
            YamlFields fields = new YamlFields(document, "a file", KEYS);
            fields.find(OwnedNamesParser.KEY).ifPresent(owned::add);
            for (DeclarationSection section : DeclarationSection.values()) {
                if (fields.has(section.word())) {
                    sections.add(section);
                    add(section, fields, directory);
                }
            }
        }
        return this;
    }

    public Declarations declarations() {
        return new Declarations(
                Set.copyOf(sections),
                owned.names(),
                new TreeMap<>(settings),
                List.copyOf(topics),
                List.copyOf(queues),
                List.copyOf(subjects),
                access.roles(),
                access.entries());
    }

    DeclarationSizeLimits limits() {
        return limits;
    }

    private static void refuseForeign(YamlNode document) {
        document.members("a file").forEach((key, member) -> {
            // kafka-gitops has a map of topics by their names.
            boolean isMapOfTopics = key.equals(DeclarationSection.TOPICS.word())
                    && member.value() instanceof YamlNode.Mapping topics
                    && !topics.members().containsKey("name");
            if (FOREIGN_KEYS.contains(key) || isMapOfTopics) {
                throw member.position()
                        .mistake("'" + key + "' belongs to the format of another tool, which apply does not read;"
                                + " to convert, copy the topics and ACLs from Kafka with \"lograft mirror create --acls\","
                                + " and write them to a file with \"lograft export\"");
            }
        });
    }

    private void add(DeclarationSection section, YamlFields file, Path directory) {
        String key = section.word();
        switch (section) {
            case SETTINGS -> addSettings(file.members(key));
            case TOPICS -> file.items(key).forEach(this::addTopic);
            case QUEUES -> file.items(key).forEach(this::addQueue);
            case SUBJECTS -> file.items(key).forEach(node -> addSubject(node, directory));
            case ROLES -> file.items(key).forEach(access::addRole);
            case ACLS -> file.items(key).forEach(access::addAcl);
            case QUOTAS -> file.items(key).forEach(access::addQuota);
        }
    }

    private void addSettings(Map<String, YamlNode.Member> members) {
        DeclaredSettingParser.parse(DeclaredSettings.CLUSTER, members).forEach((key, value) -> {
            names.add("setting " + key, value.position());
            settings.put(key, value);
        });
    }

    private void addTopic(YamlNode node) {
        YamlFields fields = new YamlFields(node, "a topic", List.of("name", "partitions", "replicas", "config"));
        String name = topicName(fields.text("name"), fields.position());
        names.add("topic " + name, fields.position());
        topics.add(new Declarations.Topic(
                fields.position(),
                name,
                fields.count("partitions", TopicNameAndConfigValidator.PARTITIONS_MAX),
                fields.count("replicas", TopicNameAndConfigValidator.REPLICAS_MAX),
                DeclaredSettingParser.parse(DeclaredSettings.TOPIC, fields.members("config"))));
    }

    private static String topicName(String name, FilePosition position) {
        TopicNameAndConfigValidator.checkName(name).ifPresent(refusal -> {
            throw position.refusal(refusal.error(), refusal.message());
        });
        return name;
    }

    private void addQueue(YamlNode node) {
        YamlFields fields = new YamlFields(node, "a queue", List.of("name", "topics", "config"));
        String name = fields.text("name");
        names.add("queue " + name, fields.position());
        if (!fields.has("topics")) {
            throw fields.position().mistake("a queue needs the field 'topics'");
        }
        List<String> sources = new ArrayList<>();
        for (YamlNode item : fields.items("topics")) {
            sources.add(topicName(item.text("a topic's name"), item.position()));
            names.add("topic " + sources.getLast() + " of queue " + name, item.position());
        }
        queues.add(new Declarations.Queue(
                fields.position(),
                name,
                sources,
                DeclaredSettingParser.parse(DeclaredSettings.QUEUE, fields.members("config"))));
    }

    private void addSubject(YamlNode node, Path directory) {
        Declarations.Subject subject = new DeclaredSubjectParser(directory, limits).parse(node);
        names.add(subject.name().title(), subject.position());
        subjects.add(subject);
    }
}
