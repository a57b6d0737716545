package io.lograft.model;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * Decodes and parses settings and key files in the encodings that editors use. Error messages never quote the content.
 * Pure.
 */
public final class SettingsText {
    /** The character that malformed UTF-8 decodes to. */
    private static final char REPLACEMENT = '\uFFFD';

    private SettingsText() {}

    /**
     * Decodes one of Lograft's own files. Only its comments may contain bytes that are not valid Unicode.
     *
     * @throws IllegalArgumentException with a message that continues a sentence after the file's name
     */
    public static String strict(byte[] bytes) {
        try {
            return withoutInvisible(TextEncoding.decode(bytes));
        } catch (CharacterCodingException notUnicode) {
            String text = withoutInvisible(new String(bytes, StandardCharsets.UTF_8));
            List<String> lines = text.lines().toList();
            for (int i = 0; i < lines.size(); i++) {
                String line = lines.get(i).stripLeading();
                if (line.indexOf(REPLACEMENT) >= 0 && !line.startsWith("#") && !line.startsWith("!")) {
                    throw new IllegalArgumentException(
                            "is not UTF-8 text in line " + (i + 1) + "; save it as UTF-8", notUnicode);
                }
            }
            return text;
        }
    }

    /**
     * Decodes another program's file. If it is not Unicode, it is read as ISO 8859-1, as Kafka reads its properties.
     */
    public static String lenient(byte[] bytes) {
        return withoutInvisible(verbatim(bytes));
    }

    /** Decodes bytes like {@link #lenient}, but keeps invisible characters, which may belong to a name. */
    public static String verbatim(byte[] bytes) {
        try {
            return TextEncoding.decode(bytes);
        } catch (CharacterCodingException notUnicode) {
            // Read like this, the byte order mark of a file with mixed encodings is three letters.
            return new String(bytes, StandardCharsets.ISO_8859_1).replace("\u00ef\u00bb\u00bf", "");
        }
    }

    /** Text from web pages has no-break spaces, and files that were joined keep their byte order marks. */
    public static String withoutInvisible(String text) {
        return text.replace('\u00a0', ' ').replace("\ufeff", "");
    }

    /** Parses Java properties. Throws IllegalArgumentException for a malformed Unicode escape. */
    public static Map<String, String> properties(String text) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        Map<String, String> settings = new TreeMap<>();
        properties.stringPropertyNames().forEach(key -> settings.put(key, properties.getProperty(key)));
        return settings;
    }
}
