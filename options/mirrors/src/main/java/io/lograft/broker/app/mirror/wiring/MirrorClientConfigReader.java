package io.lograft.broker.app.mirror.wiring;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.kafka.source.KafkaClientConfigParser;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.setting.MirrorSettingTable;
import io.lograft.model.ErrorCode;
import io.lograft.model.NotUtf8Exception;
import io.lograft.model.Utf8Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the {@code client.properties} file with which a mirror connects to its source cluster. The file name comes from
 * a user, who must not gain access to the broker's files. So only files directly in {@code mirror.config.dir} are
 * allowed, and error messages never show their content.
 */
public record MirrorClientConfigReader(Optional<String> directory) {
    private static final Pattern NAME = Pattern.compile("\\w[\\w.-]{0,199}");
    private static final Pattern RELATIVE_KEYTAB = Pattern.compile("(\\skeyTab\\s*=\\s*\")(?i:FILE:)?+(?!/|\\$\\{)");
    private static final int BYTES_MAX = 1 << 20;

    /** Has no settings for an empty name. Throws {@link RequestFailedException}. */
    public Map<String, String> read(Mirror.Source source) {
        String name = source.configFile();
        if (name.isEmpty()) {
            return Map.of();
        }
        String setting = MirrorSettingTable.MIRROR_CONFIG_DIR.key();
        if (directory.isEmpty() || !NAME.matcher(name).matches()) {
            throw refusal("the brokers read the source's client.properties themselves, so that no password is stored in"
                    + " the metadata. " + (directory.isEmpty() ? "Set " + setting + ", put" : "Put")
                    + " the file into " + setting + " on every broker, and give its name without a directory");
        }
        Path file = Path.of(directory.get()).resolve(name);
        if (!Files.isRegularFile(file)) {
            throw refusal(setting + " has no file " + name);
        }
        String text;
        try {
            if (Files.size(file) > BYTES_MAX) {
                throw refusal(name + " has more than " + BYTES_MAX + " bytes");
            }
            text = Utf8Text.decode(Files.readAllBytes(file));
        } catch (NotUtf8Exception notText) {
            throw KafkaClientConfigParser.refusal(source, notText.getMessage());
        } catch (IOException unreadable) {
            throw refusal(name + " in " + setting + " cannot be read ("
                    + unreadable.getClass().getSimpleName() + ")");
        }
        Map<String, String> settings = KafkaClientConfigParser.parse(source, text);
        new MirrorCertificateResolver(source, Path.of(directory.get()), settings).resolve();
        settings.computeIfPresent("sasl.jaas.config", (key, entry) -> withWholeKeytabPath(entry));
        return settings;
    }

    /** Resolves a relative keytab path against the configuration directory, as for certificates. */
    private String withWholeKeytabPath(String jaasEntry) {
        String start = Path.of(directory.orElseThrow()).toAbsolutePath() + "/";
        return RELATIVE_KEYTAB.matcher(jaasEntry).replaceFirst("$1" + Matcher.quoteReplacement(start));
    }

    private static RequestFailedException refusal(String message) {
        return new RequestFailedException(ErrorCode.INVALID_CONFIG, message);
    }
}
