package io.lograft.model;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses Java properties. Error messages never quote the content. Pure. */
public final class PropertiesText {
    /** Text from web pages has no-break spaces, and files that were joined keep their byte order marks. */
    private static final Pattern INVISIBLE = Pattern.compile("(?m)^(?![ \\t]*[#!]).*?[\\u00a0\\ufeff]");

    private PropertiesText() {}

    /** Returns the values by key. Throws IllegalArgumentException like {@link #load}. */
    public static Map<String, String> parse(String text) {
        Properties properties = new Properties();
        load(text, properties);
        Map<String, String> settings = new TreeMap<>();
        properties.stringPropertyNames().forEach(key -> settings.put(key, properties.getProperty(key)));
        return settings;
    }

    /**
     * Throws IllegalArgumentException for a malformed escape, and for an invisible character, which would become part
     * of a key or a value.
     */
    public static void load(String text, Properties properties) {
        Matcher invisible = INVISIBLE.matcher(text);
        if (invisible.find()) {
            throw new IllegalArgumentException("line "
                    + text.substring(0, invisible.end()).lines().count()
                    + " has an invisible character, a no-break space or a byte order mark; type the line again");
        }
        try {
            properties.load(new StringReader(text));
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(
                    "it has \\u without a character code. Write each backslash twice, or use / in paths", malformed);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
