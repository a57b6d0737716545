package io.lograft.cli.profile;

import io.lograft.broker.text.SettingValueChecks;
import io.lograft.cli.CliFailure;
import io.lograft.cli.FileErrorMessages;
import io.lograft.cli.OwnerOnlyFileWriter;
import io.lograft.model.PropertiesText;
import io.lograft.model.Utf8Text;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Stores the CLI's connection profiles in {@code lograft/profiles.properties} below {@code $XDG_CONFIG_HOME} or
 * {@code $HOME/.config}. Only its owner may read the file. Several commands may change it at once.
 *
 * <pre>
 * prod.bootstrap=host1:7400,host2:7400
 * prod.security=/home/ann/prod-security
 * use=prod
 * </pre>
 */
public final class ConnectionProfileStore {
    private static final String BOOTSTRAP = ".bootstrap";
    private static final String SECURITY = ".security";
    private static final String USE = "use";
    /** A comment, or a line with those that backslashes join to it. */
    private static final Pattern LOGICAL_LINE = Pattern.compile("(?m)^(?:\\h*[#!].*|(?:\\\\\\R|\\\\.|.)*+)");

    private final Optional<Path> file;

    /** The environment alone says where the file is. Without either variable there are no profiles. */
    public ConnectionProfileStore(Map<String, String> environment) {
        file = directory(environment, "XDG_CONFIG_HOME")
                .or(() -> directory(environment, "HOME").map(home -> home.resolve(".config")))
                .map(config -> config.resolve("lograft").resolve("profiles.properties"));
    }

    private static Optional<Path> directory(Map<String, String> environment, String variable) {
        return Optional.ofNullable(environment.get(variable)).map(Path::of).filter(Path::isAbsolute);
    }

    /** Reads the profiles. There are none if the home directory is inaccessible, as after {@code sudo -u}. */
    public ConnectionProfiles read() {
        return fromText(text -> parse(PropertiesText.parse(text)));
    }

    /** Names the keys that have no effect. */
    Optional<String> note() {
        Set<String> unknown = new TreeSet<>(fromText(PropertiesText::parse).keySet());
        unknown.remove(USE);
        read().byName().keySet().forEach(name -> unknown.removeAll(List.of(name + BOOTSTRAP, name + SECURITY)));
        return file.filter(any -> !unknown.isEmpty())
                .map(path -> "note: ignored in " + path + ": " + String.join(", ", unknown)
                        + "; a profile has the key NAME.bootstrap, and perhaps NAME.security");
    }

    private <T> T fromText(Function<String, T> reader) {
        if (file.filter(Files::exists).isEmpty()) {
            return reader.apply("");
        }
        try {
            return reader.apply(Utf8Text.decode(Files.readAllBytes(file.get())));
        } catch (IOException e) {
            throw new CliFailure("STORAGE_ERROR", file.get() + " cannot be read: " + FileErrorMessages.text(e));
        } catch (IllegalArgumentException | CliFailure e) {
            throw new CliFailure("STORAGE_ERROR", file.get() + " is damaged, so edit or delete it: " + e.getMessage());
        }
    }

    /** Applies a change under a file lock, and returns the previous profiles. */
    ConnectionProfiles change(UnaryOperator<ConnectionProfiles> change) throws IOException {
        Path target = file.orElseThrow(() -> new CliFailure(
                "INVALID_CONFIG", "there is no place for profiles; set HOME or XDG_CONFIG_HOME to an absolute path"));
        Files.createDirectories(
                target.getParent(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        try (FileChannel lock = FileChannel.open(
                target.resolveSibling("profiles.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            ConnectionProfiles before = read();
            String edited = edited(fromText(text -> text), properties(before), properties(change.apply(before)));
            try {
                parse(PropertiesText.parse(edited));
            } catch (IllegalArgumentException unreadable) {
                throw new CliFailure("INVALID_CONFIG", "the profile cannot be stored: " + unreadable.getMessage());
            }
            // A link into a repository of configuration files stays a link.
            OwnerOnlyFileWriter.write(
                    Files.exists(target) ? target.toRealPath() : target, edited.getBytes(StandardCharsets.UTF_8));
            return before;
        }
    }

    private static ConnectionProfiles parse(Map<String, String> properties) {
        ConnectionProfiles profiles = ConnectionProfiles.NONE;
        for (String key : properties.keySet()) {
            if (key.endsWith(BOOTSTRAP)) {
                String name = key.substring(0, key.length() - BOOTSTRAP.length());
                profiles = profiles.with(new ConnectionProfile(
                        name,
                        value(properties, key, SettingValueChecks::faultOf)
                                .orElseThrow(() -> new IllegalArgumentException(key + " has no value")),
                        value(properties, name + SECURITY, ConnectionProfileStore::faultOfPath)
                                .map(Path::of)));
            }
        }
        return profiles.using(value(properties, USE, SettingValueChecks::faultOf));
    }

    private static Optional<String> faultOfPath(String text) {
        return SettingValueChecks.faultOfPaths(text, path -> Files.exists(Path.of(path)));
    }

    private static Optional<String> value(
            Map<String, String> properties, String key, Function<String, Optional<String>> check) {
        Optional<String> value = Optional.ofNullable(properties.get(key)).map(String::strip);
        value.flatMap(check).ifPresent(fault -> {
            throw new IllegalArgumentException(key + ": " + fault);
        });
        return value.filter(text -> !text.isEmpty());
    }

    private static Properties properties(ConnectionProfiles profiles) {
        Properties properties = new Properties();
        profiles.byName().forEach((name, profile) -> {
            properties.setProperty(name + BOOTSTRAP, profile.bootstrap());
            profile.security().ifPresent(files -> properties.setProperty(name + SECURITY, files.toString()));
        });
        profiles.inUse().ifPresent(profile -> properties.setProperty(USE, profile.name()));
        return properties;
    }

    /** Replaces only the lines whose values change, so that all else stays as a person wrote it. */
    private static String edited(String text, Properties before, Properties after) throws IOException {
        StringBuilder edited = new StringBuilder();
        LOGICAL_LINE
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .filter(line -> PropertiesText.parse(line).keySet().stream()
                        .allMatch(key -> Objects.equals(before.get(key), after.get(key))))
                .forEach(line -> edited.append(line).append('\n'));
        after.entrySet().removeIf(entry -> entry.getValue().equals(before.get(entry.getKey())));
        StringWriter added = new StringWriter();
        after.store(added, null);
        added.toString()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .forEach(line -> edited.append(line).append('\n'));
        return edited.toString();
    }
}
