package io.lograft.cli.local;

import io.lograft.cli.CliFailure;
import io.lograft.model.NotUtf8Exception;
import io.lograft.model.PropertiesText;
import io.lograft.model.Utf8Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Edits the text of a local broker's properties file, and preserves the lines that the user has added. */
final class LocalBrokerConfigEditor {
    private LocalBrokerConfigEditor() {}

    /** The text of the file; empty if there is no file. */
    static String read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return "";
        }
        try {
            return Utf8Text.decode(Files.readAllBytes(file));
        } catch (NotUtf8Exception notText) {
            throw new CliFailure("INVALID_CONFIG", file + ": " + notText.getMessage());
        }
    }

    /** The comments and settings of a properties file as they are written, without the settings of these keys. */
    static List<String> linesWithout(String text, Set<String> keys) {
        List<String> kept = new ArrayList<>();
        for (Iterator<String> lines = text.lines().iterator(); lines.hasNext(); ) {
            List<String> entry = new ArrayList<>(List.of(lines.next()));
            while (!isComment(entry.get(0)) && isContinued(entry.get(entry.size() - 1)) && lines.hasNext()) {
                entry.add(lines.next());
            }
            if (Collections.disjoint(keysIn(String.join("\n", entry)), keys)) {
                kept.addAll(entry);
            }
        }
        return kept;
    }

    static boolean has(String text, Map<String, String> settings) {
        return settings.entrySet().stream().allMatch(setting -> text.lines().anyMatch(line(setting)::equals));
    }

    /** The text with these settings in place of any that have their keys. */
    static String with(String text, Map<String, String> settings) {
        return Stream.concat(
                        linesWithout(text, settings.keySet()).stream(),
                        settings.entrySet().stream().map(LocalBrokerConfigEditor::line))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    /** A setting as a line of a properties file. */
    static String line(Map.Entry<String, String> setting) {
        return setting.getKey() + "="
                + setting.getValue().replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r");
    }

    private static boolean isComment(String line) {
        return line.stripLeading().startsWith("#") || line.stripLeading().startsWith("!");
    }

    private static boolean isContinued(String line) {
        return (line.length() - line.replaceFirst("\\\\+$", "").length()) % 2 == 1;
    }

    private static Set<String> keysIn(String entry) {
        try {
            return PropertiesText.parse(entry).keySet();
        } catch (IllegalArgumentException malformed) {
            // The line is kept, and the broker says what is wrong with it.
            return Set.of();
        }
    }
}
