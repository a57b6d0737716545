package io.lograft.broker.schema.copy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.schema.ExternalSchemaRegistry;
import io.lograft.broker.schema.registry.SchemaRegistryErrorCode;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.registry.SchemaRegistryWriteResult;
import io.lograft.broker.schema.registry.SubjectAndVersion;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.broker.schema.rest.SchemaRegistryJsonCodec;
import io.lograft.broker.text.JsonTrees;
import io.lograft.model.SchemaTransfer;
import io.lograft.model.SchemaVersion;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads all subjects, versions and settings of an external schema registry through Confluent's REST API, for an import
 * or a mirror. Used by one thread at a time.
 */
public final class ExternalSchemaRegistryReader {
    private static final Logger LOG = LoggerFactory.getLogger(ExternalSchemaRegistryReader.class);

    /** Tried in turn, because a response has a limit and a schema may be large. */
    private static final List<Integer> PAGE_SIZES = List.of(500, 20);

    /** A subject's settings cost a request, so repeated readings fetch those of known subjects only this often. */
    private static final int READINGS_PER_CONFIG = 20;

    private final ExternalSchemaRegistry source;
    private final Set<String> configured = new HashSet<>();
    private int readingCount;

    /** The content of a registry, and sentences about what is left out. */
    public record Snapshot(SchemaTransfer transfer, List<String> notes) {}

    public ExternalSchemaRegistryReader(ExternalSchemaRegistry source) {
        this.source = source;
    }

    /** All subjects in all contexts, with the softly deleted ones. Throws with a message for users. */
    public List<String> subjects() throws IOException {
        String path = "/subjects?deleted=true";
        // A registry answers 404 below a wrong path, and an empty one has an empty list.
        return texts(
                path, find(path).orElseThrow(() -> notARegistry(new IllegalStateException(path + " is not found"))));
    }

    /**
     * Reads the whole registry. Call {@link #markImported} once the result is imported. Exceptions have a message for
     * users.
     */
    public Snapshot read() throws IOException {
        try {
            List<String> subjects = subjects();
            SortedSet<String> contexts = new TreeSet<>(Set.of(""));
            subjects.forEach(subject ->
                    contexts.add(SubjectName.parse(subject).wholeContext().toString()));
            Map<SubjectAndVersion, SchemaVersion> versions = new TreeMap<>();
            for (String context : contexts) {
                versions.putAll(inBulk(context));
            }
            Set<String> covered =
                    versions.values().stream().map(SchemaVersion::subject).collect(Collectors.toSet());
            for (String subject : subjects) {
                if (!covered.contains(subject)) {
                    addOneByOne(subject, versions);
                }
            }
            List<String> notes = new ArrayList<>();
            Map<String, Map<String, String>> configs = new HashMap<>();
            for (String owner :
                    Stream.concat(contexts.stream(), subjects.stream()).toList()) {
                if (!configured.contains(owner)) {
                    configs.put(owner, configOf(owner, notes));
                }
            }
            return new Snapshot(new SchemaTransfer(referencesFirst(versions), configs), notes);
        } catch (SchemaRegistryException | IllegalStateException | IllegalArgumentException malformed) {
            throw notARegistry(malformed);
        }
    }

    public void markImported(Snapshot snapshot) {
        configured.addAll(snapshot.transfer().configs().keySet());
        if (++readingCount % READINGS_PER_CONFIG == 0) {
            configured.clear();
        }
    }

    /**
     * Lists a context's versions in bulk, or returns none if that fails. Its subjects are then read one by one, which
     * also reports an outage.
     */
    private Map<SubjectAndVersion, SchemaVersion> inBulk(String context) {
        for (int pageSize : PAGE_SIZES) {
            try {
                // Older registries do not mark deleted versions. The live ones are listed last, so no new one seems
                // deleted.
                Map<SubjectAndVersion, SchemaVersion> all = pages(context, "true", pageSize);
                Set<SubjectAndVersion> live = pages(context, "false", pageSize).keySet();
                all.replaceAll((name, version) -> marked(version, live.contains(name)));
                return all;
            } catch (IOException unusable) {
                LOG.debug("cannot list schemas: {}", unusable.getMessage());
            }
        }
        return Map.of();
    }

    /** Reads pages until one adds nothing new, because some registries ignore the offset. */
    private Map<SubjectAndVersion, SchemaVersion> pages(String context, String withDeleted, int pageSize)
            throws IOException {
        Map<SubjectAndVersion, SchemaVersion> found = new HashMap<>();
        String path = "/schemas?deleted=" + withDeleted + "&limit=" + pageSize
                + (context.isEmpty() ? "" : "&subjectPrefix=" + encoded(context));
        int offset = 0;
        int countBefore;
        long chars = 0;
        do {
            countBefore = found.size();
            for (JsonNode element : array(path + "&offset=" + offset)) {
                SchemaVersion version = SchemaRegistryJsonCodec.version(JsonTrees.object(element));
                found.put(nameOf(version), version);
                chars += version.definition().text().length();
                offset++;
            }
            if (chars > 4 * SchemaRegistryWriteResult.SIZE_BYTES_MAX) {
                throw SchemaRegistryErrorCode.TOO_LARGE.because("its schemas are far beyond the limit of 64 MiB");
            }
        } while (found.size() > countBefore);
        return found;
    }

    private void addOneByOne(String subject, Map<SubjectAndVersion, SchemaVersion> versions) throws IOException {
        String path = "/subjects/" + encoded(subject) + "/versions";
        List<String> numbers = texts(path + "?deleted=true");
        List<String> live = texts(path);
        for (String number : numbers) {
            Optional<JsonNode> json = find(path + "/" + encoded(number) + "?deleted=true");
            if (json.isPresent()) {
                JsonTrees.object(json.get()).put("subject", subject);
                SchemaVersion version = SchemaRegistryJsonCodec.version(JsonTrees.object(json.get()));
                versions.put(nameOf(version), marked(version, live.contains(number)));
            }
        }
    }

    private Map<String, String> configOf(String owner, List<String> notes) throws IOException {
        // The global context is not copied, so each context gets what it inherits from there.
        String query = SubjectName.parse(owner).isContext() ? "?defaultToGlobal=true" : "";
        ObjectNode json = find((owner.isEmpty() ? "/config" : "/config/" + encoded(owner)) + query)
                .map(JsonTrees::object)
                .orElseGet(JsonTrees::newObject);
        SchemaRegistryJsonCodec.unsupportedSettings(json)
                .forEach(key -> notes.add(
                        "the setting " + key + " of " + SubjectName.parse(owner).title() + " is not supported"));
        return SchemaRegistryJsonCodec.settings(json);
    }

    /** A consumer may ask for a schema while the import runs, and needs its references then. */
    static List<SchemaVersion> referencesFirst(Map<SubjectAndVersion, SchemaVersion> versions) {
        Set<SubjectAndVersion> ordered = new LinkedHashSet<>();
        Set<SubjectAndVersion> entered = new HashSet<>();
        Deque<SubjectAndVersion> open = new ArrayDeque<>(versions.keySet());
        while (!open.isEmpty()) {
            SubjectAndVersion name = open.getFirst();
            if (entered.add(name)) {
                versions.get(name).definition().references().stream()
                        .map(reference ->
                                SubjectAndVersion.of(reference, name.subject().context()))
                        .filter(referred -> versions.containsKey(referred) && !entered.contains(referred))
                        .forEach(open::addFirst);
            } else {
                ordered.add(open.removeFirst());
            }
        }
        return ordered.stream().map(versions::get).toList();
    }

    private static SubjectAndVersion nameOf(SchemaVersion version) {
        return new SubjectAndVersion(SubjectName.parse(version.subject()), version.version());
    }

    private static SchemaVersion marked(SchemaVersion one, boolean isLive) {
        return new SchemaVersion(one.subject(), one.version(), one.id(), one.guid(), one.definition(), !isLive);
    }

    /** Returns true if the registry has a schema with this id or GUID. */
    boolean has(String id, String subject) throws IOException {
        return source.fetch(
                        (id.contains("-") ? "/schemas/guids/" : "/schemas/ids/") + id + "?subject=" + encoded(subject))
                != null;
    }

    private List<String> texts(String path) throws IOException {
        return texts(path, array(path));
    }

    private static List<String> texts(String path, JsonNode response) throws IOException {
        List<String> texts = new ArrayList<>();
        for (JsonNode element : array(path, response)) {
            if (!JsonTrees.isScalar(element)) {
                throw notARegistry(new IllegalStateException(path + " is no list of names"));
            }
            texts.add(JsonTrees.text(element));
        }
        return texts;
    }

    private ArrayNode array(String path) throws IOException {
        return array(path, find(path).orElseGet(JsonTrees::newArray));
    }

    private static ArrayNode array(String path, JsonNode response) throws IOException {
        if (response instanceof ArrayNode array) {
            return array;
        }
        throw notARegistry(new IllegalStateException(path + " is no list"));
    }

    private Optional<JsonNode> find(String path) throws IOException {
        try {
            return Optional.ofNullable(source.fetch(path)).map(JsonTrees::parse);
        } catch (IllegalArgumentException malformed) {
            throw notARegistry(new IllegalStateException(path + " is not JSON", malformed));
        }
    }

    /**
     * Wraps a parse failure without its message. That would quote the response, which the user who chose the URL must
     * not see.
     */
    private static IOException notARegistry(RuntimeException cause) {
        return new IOException(
                cause instanceof SchemaRegistryException
                        ? "the source's registry cannot be copied: " + cause.getMessage()
                        : "the source's answers are not those of a schema registry; check its URL",
                cause);
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
