package io.lograft.cli.apply.file;

import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.cli.FileErrorMessages;
import io.lograft.cli.apply.model.Declarations;
import io.lograft.cli.apply.model.FilePosition;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.Utf8Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reads a subject of a file, with the schema files that it names. The planner checks the schemas and the settings,
 * because it has the registry.
 *
 * @param directory the names of schema files are relative to it
 */
record DeclaredSubjectParser(Path directory, DeclarationSizeLimits limits) {
    private static final List<String> VERSION_KEYS =
            List.of("type", "schema", "file", "references", "metadata", "ruleSet");

    Declarations.Subject parse(YamlNode node) {
        YamlFields fields = new YamlFields(node, "a subject", withVersionKeys("name", "config", "versions"));
        SubjectName name = SubjectName.parse(fields.text("name"));
        boolean hasOneVersion = VERSION_KEYS.stream().anyMatch(fields::has);
        if (hasOneVersion && fields.has("versions")) {
            throw fields.position().mistake("a subject has either 'versions' or the fields of one version");
        }
        List<Declarations.Schema> versions = hasOneVersion
                ? List.of(version(fields))
                : fields.items("versions").stream()
                        .map(item -> version(new YamlFields(item, "a version", withVersionKeys("compatibility"))))
                        .toList();
        SortedMap<String, Declarations.Value> config = new TreeMap<>();
        fields.members("config")
                .forEach((key, member) -> config.put(
                        key,
                        new Declarations.Value(member.position(), member.value().text(key))));
        if (versions.isEmpty() && config.isEmpty()) {
            throw fields.position().mistake("a subject needs 'schema', 'file', 'versions' or 'config'");
        }
        return new Declarations.Subject(fields.position(), name, config, versions);
    }

    private static List<String> withVersionKeys(String... keys) {
        return Stream.concat(Stream.of(keys), VERSION_KEYS.stream()).toList();
    }

    private Declarations.Schema version(YamlFields fields) {
        if (fields.has("schema") == fields.has("file")) {
            throw fields.position().mistake("a version needs either 'schema' with its text, or 'file'");
        }
        Optional<String> file = fields.optionalText("file");
        SchemaDefinition definition = new SchemaDefinition(
                fields.optionalText("type").orElse(typeOf(file.orElse(""))).toUpperCase(Locale.ROOT),
                file.map(name -> read(name, fields.position())).orElseGet(() -> json(fields, "schema")),
                List.of(),
                json(fields, "metadata"),
                json(fields, "ruleSet"));
        return new Declarations.Schema(
                fields.position(),
                definition,
                fields.items("references").stream()
                        .map(DeclaredSubjectParser::reference)
                        .toList(),
                fields.optionalText("compatibility"));
    }

    /** The rule of {@code schema register}. */
    private static String typeOf(String file) {
        String name = file.toLowerCase(Locale.ROOT);
        return name.endsWith(".proto") ? "PROTOBUF" : name.endsWith(".json") ? "JSON" : "AVRO";
    }

    /** Without quotes YAML reads JSON as a map, whose scalars have lost their types here. */
    private static String json(YamlFields fields, String key) {
        if (fields.find(key)
                .filter(value -> !(value instanceof YamlNode.Scalar))
                .isPresent()) {
            throw fields.find(key)
                    .orElseThrow()
                    .position()
                    .mistake(key + " must be text; write '" + key + ": |', and put it on the lines below");
        }
        return fields.optionalText(key).orElse("");
    }

    private String read(String name, FilePosition position) {
        try (InputStream in = Files.newInputStream(directory.resolve(name))) {
            return Utf8Text.decode(limits.read(in));
        } catch (IOException unreadable) {
            throw position.mistake("cannot read " + name + ": " + FileErrorMessages.text(unreadable));
        } catch (InvalidPathException malformed) {
            throw position.mistake("cannot read " + name + ": " + malformed.getReason());
        }
    }

    private static Declarations.Reference reference(YamlNode node) {
        YamlFields fields = new YamlFields(node, "a reference", List.of("name", "subject", "version", "index"));
        if (fields.has("version") && fields.has("index")) {
            throw fields.position().mistake("a reference has either 'version' or 'index'");
        }
        return new Declarations.Reference(
                fields.position(),
                fields.text("name"),
                fields.text("subject"),
                fields.count("version", Integer.MAX_VALUE),
                fields.count("index", Integer.MAX_VALUE));
    }
}
