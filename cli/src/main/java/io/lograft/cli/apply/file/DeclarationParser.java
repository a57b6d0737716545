package io.lograft.cli.apply.file;

import io.lograft.cli.apply.model.DeclarationSection;
import io.lograft.cli.apply.model.Declarations;
import io.lograft.cli.apply.model.DeclaredSettings;
import io.lograft.cli.apply.model.FilePosition;
import io.lograft.cli.apply.model.OwnedNames;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Joins the documents of all files of a run into one {@link Declarations}. Throws CliFailure at the first mistake. */
public final class DeclarationParser {
    private static final String OWNS = "owns";
    private static final List<String> KEYS = Stream.concat(
                    Stream.of(DeclarationSection.values()).map(DeclarationSection::word), Stream.of(OWNS))
            .toList();

    private final DeclaredNameTracker names = new DeclaredNameTracker();
    private final DeclaredAccessParser access = new DeclaredAccessParser(names);
    private final Set<DeclarationSection> sections = EnumSet.noneOf(DeclarationSection.class);
    private final Map<OwnedNames.Kind, List<String>> owned = new EnumMap<>(OwnedNames.Kind.class);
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
        for (YamlNode document : YamlTreeParser.documents(file, text)) {
            YamlFields fields = new YamlFields(document, "a file", KEYS);
            fields.find(OWNS).ifPresent(this::addOwned);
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
                new OwnedNames(owned),
                new TreeMap<>(settings),
                List.copyOf(topics),
                List.copyOf(queues),
                List.copyOf(subjects),
                access.roles(),
                access.entries());
    }

    private void addOwned(YamlNode node) {
        YamlFields fields = new YamlFields(
                node,
                OWNS,
                Stream.of(OwnedNames.Kind.values()).map(OwnedNames.Kind::word).toList());
        for (OwnedNames.Kind kind : OwnedNames.Kind.values()) {
            for (YamlNode item : fields.names(kind.word())) {
                String pattern = item.text("an owned name").replaceFirst("^" + kind.optionalPrefix(), "");
                if (!pattern.matches("[^*]+\\*?|\\*")) {
                    throw item.position().mistake("'" + pattern + "' is neither a name nor a prefix that ends with *");
                }
                owned.computeIfAbsent(kind, _ -> new ArrayList<>()).add(pattern);
            }
        }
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
        Declarations.Subject subject = new DeclaredSubjectParser(directory).parse(node);
        names.add(subject.name().title(), subject.position());
        subjects.add(subject);
    }
}
