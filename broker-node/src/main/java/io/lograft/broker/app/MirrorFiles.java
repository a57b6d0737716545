package io.lograft.broker.app;

import io.lograft.broker.mirror.MirrorException;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.model.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads the {@code client.properties} of a mirror's source. A user chooses the name, so only files directly in {@code
 * mirror.config.dir} can be named, and no message shows their content.
 */
record MirrorFiles(Optional<String> directory) {
    private static final Pattern NAME = Pattern.compile("\\w[\\w.-]{0,199}");
    private static final int BYTES_MAX = 1 << 20;

    /** Has no settings for an empty name. Throws {@link MirrorException}. */
    Map<String, String> read(String name) {
        if (name.isEmpty()) {
            return Map.of();
        }
        String setting = SettingTable.MIRROR_CONFIG_DIR.key();
        if (directory.isEmpty() || !NAME.matcher(name).matches()) {
            throw refusal("the brokers read the source's client.properties themselves, so that no password is stored in"
                    + " the metadata. " + (directory.isEmpty() ? "Set " + setting + ", put" : "Put")
                    + " the file into " + setting + " on every broker, and give its name without a directory");
        }
        Path file = Path.of(directory.get()).resolve(name);
        if (!Files.isRegularFile(file)) {
            throw refusal(setting + " has no file " + name);
        }
        Properties properties = new Properties();
        try {
            if (Files.size(file) > BYTES_MAX) {
                throw refusal(name + " has more than " + BYTES_MAX + " bytes");
            }
            try (InputStream in = Files.newInputStream(file)) {
                properties.load(in);
            }
        } catch (IOException | IllegalArgumentException unreadable) {
            throw refusal(name + " in " + setting + " cannot be read as a properties file ("
                    + unreadable.getClass().getSimpleName() + ")");
        }
        return properties.stringPropertyNames().stream()
                .collect(Collectors.toMap(Function.identity(), properties::getProperty));
    }

    private static MirrorException refusal(String message) {
        return new MirrorException(ErrorCode.INVALID_CONFIG, message);
    }
}
