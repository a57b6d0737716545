package io.lograft.broker.text;

import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One login module of a Kafka broker, from {@code sasl.jaas.config} or from a JAAS file. It is parsed with the
 * tokenizer that the JDK and Kafka use, so quotes, escapes and comments have the same meaning as in Kafka. Pure.
 */
public record JaasEntry(String module, Map<String, String> options) {
    private static final String USER = "user_";

    /** Reads all entries, of whichever section. Throws IllegalArgumentException, which quotes nothing of the text. */
    public static List<JaasEntry> parse(String text) {
        StreamTokenizer words = new StreamTokenizer(new StringReader(text));
        words.resetSyntax();
        words.wordChars('!', 0xFF);
        words.whitespaceChars(0, ' ');
        "{}=;/".chars().forEach(words::ordinaryChar);
        "\"'".chars().forEach(words::quoteChar);
        words.slashSlashComments(true);
        words.slashStarComments(true);
        try {
            List<JaasEntry> entries = new ArrayList<>();
            while (words.nextToken() != StreamTokenizer.TT_EOF) {
                if (words.ttype != '}' && words.ttype != ';') {
                    String name = text(words);
                    if (words.nextToken() != '{') {
                        entries.add(entry(name, words));
                    }
                }
            }
            return entries;
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** The tokenizer is at the word after the module's name. */
    private static JaasEntry entry(String module, StreamTokenizer words) throws IOException {
        if (!text(words).matches("(?i)required|requisite|sufficient|optional")) {
            throw malformed(words);
        }
        Map<String, String> options = new LinkedHashMap<>();
        while (words.nextToken() != ';') {
            String name = text(words);
            if (words.nextToken() != '=') {
                throw malformed(words);
            }
            words.nextToken();
            options.put(name, text(words));
        }
        return new JaasEntry(module, options);
    }

    private static String text(StreamTokenizer words) {
        if (words.sval == null) {
            throw malformed(words);
        }
        return words.sval;
    }

    private static IllegalArgumentException malformed(StreamTokenizer words) {
        return new IllegalArgumentException(
                "its line " + words.lineno() + " is not like: MODULE required NAME=\"VALUE\" …;");
    }

    /** Returns true if the setting or variable with this name holds a JAAS entry, as {@code sasl.jaas.config} does. */
    public static boolean isSetting(String name) {
        return name.matches("(?i)(.*[._])?sasl[._]jaas[._]config");
    }

    public Optional<String> option(String name) {
        return Optional.ofNullable(options.get(name));
    }

    public boolean isKerberos() {
        return module.endsWith(".Krb5LoginModule");
    }

    /** The passwords that a broker accepts by PLAIN, by user. ZooKeeper's module has such options too, for its own users. */
    public Map<String, String> passwords() {
        Map<String, String> passwords = new LinkedHashMap<>();
        options.forEach((name, value) -> {
            if (module.endsWith(".PlainLoginModule") && name.startsWith(USER)) {
                passwords.put(name.substring(USER.length()), value);
            }
        });
        return passwords;
    }

    /** Omits the options, because they are secret. */
    @Override
    public String toString() {
        return module;
    }
}
