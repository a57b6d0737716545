package io.lograft.broker.app.config;

import io.lograft.model.PropertiesText;
import io.lograft.model.Utf8Text;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The settings read from a Java properties file.
 *
 * @param settings values by key; the last one wins if a key is repeated
 * @param repeated the keys that appear more than once with different values
 * @param isEmpty true if the file is blank, as after a failed copy
 */
record PropertiesFile(Map<String, String> settings, Set<String> repeated, boolean isEmpty) {
    /** The size limit, which avoids reading a large file that was named by mistake. */
    private static final long BYTES_MAX = 1 << 20;

    /** Reads a file; the exception says in one line why it cannot be read. */
    static PropertiesFile read(Path file) throws ConfigException {
        String name = "configuration file " + file;
        if (Files.isDirectory(file)) {
            throw new ConfigException(
                    name + " is a directory; name the file in it, such as " + file.resolve("broker.properties"));
        }
        try {
            if (Files.size(file) > BYTES_MAX) {
                throw new ConfigException(name + " has more than " + BYTES_MAX + " bytes");
            }
            return parse(Utf8Text.decode(Files.readAllBytes(file)));
        } catch (NoSuchFileException e) {
            throw new ConfigException(name + " does not exist");
        } catch (AccessDeniedException e) {
            throw new ConfigException(name + " cannot be read: permission denied");
        } catch (IOException | IllegalArgumentException e) {
            throw new ConfigException(name + " cannot be read: " + e.getMessage());
        }
    }

    /** Throws IllegalArgumentException for a malformed line. */
    private static PropertiesFile parse(String text) {
        Map<String, String> settings = new TreeMap<>();
        Set<String> repeated = new TreeSet<>();
        Properties reader = new Properties() {
            private static final long serialVersionUID = 1L;

            @Override
            public synchronized Object put(Object key, Object value) {
                String former = settings.put((String) key, (String) value);
                if (former != null && !former.equals(value)) {
                    repeated.add((String) key);
                }
                return former;
            }
        };
        PropertiesText.load(text, reader);
        return new PropertiesFile(settings, repeated, text.isBlank());
    }
}
