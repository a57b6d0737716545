package io.lograft.cli.local;

import io.lograft.cli.CliFailure;
import io.lograft.model.TextEncoding;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Properties;
import java.util.Set;

/** Finds the lines that a person has added to the configuration of a local broker, so that the next start keeps them. */
final class AddedSettings {
    private AddedSettings() {}

    /** The text of the file, in any encoding that a broker reads; empty if there is no file. */
    static String read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return "";
        }
        byte[] bytes = Files.readAllBytes(file);
        try {
            return TextEncoding.decode(bytes);
        } catch (CharacterCodingException notUtf8) {
            // A comment may be in a code page, but a value must not be guessed.
            String text = new String(bytes, StandardCharsets.UTF_8);
            if (text.lines().anyMatch(line -> line.indexOf('\uFFFD') >= 0 && !isComment(line))) {
                throw new CliFailure("INVALID_CONFIG", file + " is not UTF-8 text; save it as UTF-8");
            }
            return text;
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

    private static boolean isComment(String line) {
        return line.stripLeading().startsWith("#") || line.stripLeading().startsWith("!");
    }

    private static boolean isContinued(String line) {
        return (line.length() - line.replaceFirst("\\\\+$", "").length()) % 2 == 1;
    }

    private static Set<String> keysIn(String entry) {
        Properties parsed = new Properties();
        try {
            parsed.load(new StringReader(entry));
            return parsed.stringPropertyNames();
        } catch (IOException | IllegalArgumentException malformed) {
            // The line is kept, and the broker says what is wrong with it.
            return Set.of();
        }
    }
}
