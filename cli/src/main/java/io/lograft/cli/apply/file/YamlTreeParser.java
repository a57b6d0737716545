package io.lograft.cli.apply.file;

import io.lograft.cli.CliFailure;
import io.lograft.cli.apply.model.FilePosition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.DocumentStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingEndEvent;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceEndEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Builds the {@link YamlNode}s of one file from SnakeYAML's events. The library's own composer neither limits the depth
 * nor the size that aliases expand to, and it would give types to scalars.
 */
final class YamlTreeParser {
    private static final int DEPTH_MAX = 32;

    private static final String MERGE_KEY = "<<";
    private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");

    private record Anchored(YamlNode node, long valueCount) {}

    private final String file;
    private final Iterator<Event> events;
    private final Map<Anchor, Anchored> anchors = new HashMap<>();
    private final DeclarationSizeLimits limits;

    private YamlTreeParser(String file, String text, DeclarationSizeLimits limits) {
        this.file = file;
        this.limits = limits;
        // With a smaller buffer the library copies what it has read again and again while it scans a long scalar.
        LoadSettings settings = LoadSettings.builder()
                .setCodePointLimit(Integer.MAX_VALUE)
                .setBufferSize(text.length() + 1)
                .build();
        this.events = new Parse(settings).parseString(text).iterator();
    }

    /** Returns the documents of a file, without the empty ones. Throws CliFailure for a mistake. */
    static List<YamlNode> documents(String file, String text, DeclarationSizeLimits limits) {
        // JSON may be indented with tabs, and never has one in a string.
        String yaml = text.stripLeading().startsWith("{") ? text.replace('\t', ' ') : text;
        try {
            return new YamlTreeParser(file, yaml, limits).documents();
        } catch (MarkedYamlEngineException malformed) {
            throw mistake(file, malformed);
        } catch (ReaderException unprintable) {
            int index = Math.max(0, yaml.indexOf(unprintable.getCodePoint()));
            int line = (int) yaml.substring(0, index + 1).lines().count();
            throw new FilePosition(file, line)
                    .mistake(String.format(
                            Locale.ROOT, "the character U+%04X is not allowed in YAML", unprintable.getCodePoint()));
        } catch (YamlEngineException malformed) {
            throw new FilePosition(file, 1).mistake("this is not valid YAML: " + malformed.getMessage());
        }
    }

    private static CliFailure mistake(String file, MarkedYamlEngineException malformed) {
        int line = malformed.getProblemMark().map(Mark::getLine).orElse(0) + 1;
        String context = Objects.toString(malformed.getContext(), "");
        String start = malformed
                .getContextMark()
                .filter(mark -> !context.isEmpty() && mark.getLine() + 1 != line)
                .map(mark -> " (" + context + " from line " + (mark.getLine() + 1) + ")")
                .orElse("");
        String hint = context.contains("alias") ? "; put a value that begins with * in quotes" : "";
        return new FilePosition(file, line).mistake("this is not valid YAML: " + malformed.getProblem() + start + hint);
    }

    private List<YamlNode> documents() {
        List<YamlNode> documents = new ArrayList<>();
        while (events.hasNext()) {
            if (events.next() instanceof DocumentStartEvent) {
                anchors.clear();
                documents.add(node(events.next(), 0));
            }
        }
        documents.removeIf(YamlNode.Absent.class::isInstance);
        return documents;
    }

    private YamlNode node(Event event, int depth) {
        FilePosition position = positionOf(event);
        if (depth > DEPTH_MAX) {
            throw position.mistake("the values are nested more than " + DEPTH_MAX + " levels deep");
        }
        if (event instanceof AliasEvent alias) {
            return resolve(alias, position);
        }
        long countBefore = limits.valueCount();
        limits.addValues(1, position);
        YamlNode node = event instanceof ScalarEvent scalar
                ? scalar(scalar, position)
                : collection((CollectionStartEvent) event, position, depth);
        ((NodeEvent) event)
                .getAnchor()
                .ifPresent(name -> anchors.put(name, new Anchored(node, limits.valueCount() - countBefore)));
        return node;
    }

    private YamlNode resolve(AliasEvent alias, FilePosition position) {
        Anchored anchored = anchors.get(alias.getAlias());
        if (anchored == null) {
            throw position.mistake("no anchor &" + alias.getAlias()
                    + " is defined above in this document; put a value that begins with * in quotes");
        }
        limits.addValues(anchored.valueCount(), position);
        return anchored.node();
    }

    private static YamlNode scalar(ScalarEvent scalar, FilePosition position) {
        checkTag(scalar.getTag(), position);
        return scalar.isPlain() && scalar.getTag().isEmpty() && NULLS.contains(scalar.getValue())
                ? new YamlNode.Absent(position)
                : new YamlNode.Scalar(position, scalar.getValue());
    }

    /** A tag of another tool, such as {@code !include} or {@code !ENV}, would otherwise be dropped without a word. */
    private static void checkTag(Optional<String> tag, FilePosition position) {
        if (tag.isPresent() && !tag.get().matches("tag:yaml\\.org,2002:(str|int|float|bool|seq|map)")) {
            throw position.mistake(
                    "the tag " + tag.get() + " is not supported; put a value that begins with ! in quotes");
        }
    }

    private YamlNode collection(CollectionStartEvent start, FilePosition position, int depth) {
        checkTag(start.getTag(), position);
        if (start instanceof MappingStartEvent) {
            return new YamlNode.Mapping(position, members(depth));
        }
        List<YamlNode> values = new ArrayList<>();
        for (Event next = events.next(); !(next instanceof SequenceEndEvent); next = events.next()) {
            values.add(node(next, depth + 1));
        }
        return new YamlNode.Items(position, values);
    }

    private Map<String, YamlNode.Member> members(int depth) {
        Map<String, YamlNode.Member> members = new LinkedHashMap<>();
        for (Event next = events.next(); !(next instanceof MappingEndEvent); next = events.next()) {
            FilePosition position = positionOf(next);
            String key = node(next, depth + 1).text("a key");
            YamlNode.Member former = members.put(key, new YamlNode.Member(position, node(events.next(), depth + 1)));
            if (former != null) {
                throw position.mistake("the key '" + key + "' is already in line "
                        + former.position().line());
            }
        }
        YamlNode.Member merged = members.remove(MERGE_KEY);
        if (merged != null) {
            List<YamlNode> sources =
                    merged.value() instanceof YamlNode.Items list ? list.values() : List.of(merged.value());
            sources.forEach(source -> source.members("the value of <<").forEach(members::putIfAbsent));
        }
        return members;
    }

    private FilePosition positionOf(Event event) {
        return new FilePosition(file, event.getStartMark().orElseThrow().getLine() + 1);
    }
}
