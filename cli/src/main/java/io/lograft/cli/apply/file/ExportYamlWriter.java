package io.lograft.cli.apply.file;

import io.lograft.broker.report.Json;
import io.lograft.broker.text.TerminalEscaper;
import io.lograft.cli.apply.model.ExportDocument;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Present;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.DocumentEndEvent;
import org.snakeyaml.engine.v2.events.DocumentStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ImplicitTuple;
import org.snakeyaml.engine.v2.events.MappingEndEvent;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceEndEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;
import org.snakeyaml.engine.v2.events.StreamEndEvent;
import org.snakeyaml.engine.v2.events.StreamStartEvent;

/** Writes an {@link ExportDocument} as YAML, with the fields that its JSON form has. */
public final class ExportYamlWriter {
    /** Helm and other readers of YAML 1.1 take these words for booleans or null, so they get quotes. */
    private static final Pattern KEYWORD = Pattern.compile("(?i)y|n|yes|no|on|off|null");

    /** Text that every reader of YAML takes as it is, and whole numbers that keep their digits. */
    private static final Pattern PLAIN =
            Pattern.compile("[\\p{L}_][\\p{L}\\p{N}_.:/@*-]*(?<!:)|(0|-?[1-9][0-9]{0,14})(d|h|min|s|[KMGT]B)?");

    private final List<Event> events = new ArrayList<>();

    private ExportYamlWriter() {}

    public static String write(ExportDocument document) {
        ExportYamlWriter writer = new ExportYamlWriter();
        writer.events.add(new StreamStartEvent());
        writer.events.add(new DocumentStartEvent(false, Optional.empty(), Map.of()));
        writer.add(document);
        writer.events.add(new DocumentEndEvent(false));
        writer.events.add(new StreamEndEvent());
        DumpSettings layout = DumpSettings.builder()
                .setIndicatorIndent(2)
                .setIndentWithIndicator(true)
                .setSplitLines(false)
                .build();
        return new Present(layout).emitToString(writer.events.iterator());
    }

    private void add(Object value) {
        switch (value) {
            case String text -> addScalar(text);
            case Number number -> addScalar(number.toString());
            case List<?> list -> {
                boolean isOnOneLine = list.size() <= 8 && list.stream().allMatch(String.class::isInstance);
                events.add(new SequenceStartEvent(
                        Optional.empty(), Optional.empty(), true, isOnOneLine ? FlowStyle.FLOW : FlowStyle.BLOCK));
                list.forEach(this::add);
                events.add(new SequenceEndEvent());
            }
            default -> {
                events.add(new MappingStartEvent(Optional.empty(), Optional.empty(), true, FlowStyle.BLOCK));
                for (Json.Field field : Json.fields(value)) {
                    addScalar(field.name());
                    add(field.value());
                }
                events.add(new MappingEndEvent());
            }
        }
    }

    private void addScalar(String text) {
        events.add(new ScalarEvent(
                Optional.empty(), Optional.empty(), new ImplicitTuple(true, true), text, styleOf(text)));
    }

    /** The library changes to double quotes where the chosen style cannot hold the text. */
    private static ScalarStyle styleOf(String text) {
        // The command's output escapes control characters, and only double quotes make a reader undo that.
        if (!TerminalEscaper.escapeLines(text).equals(text)) {
            return ScalarStyle.DOUBLE_QUOTED;
        }
        if (text.contains("\n")) {
            return ScalarStyle.LITERAL;
        }
        return PLAIN.matcher(text).matches() && !KEYWORD.matcher(text).matches()
                ? ScalarStyle.PLAIN
                : ScalarStyle.SINGLE_QUOTED;
    }
}
