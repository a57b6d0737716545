package io.lograft.cli.profile;

import io.lograft.cli.CliFailure;
import io.lograft.cli.FileTrouble;
import io.lograft.cli.OwnerFile;
import io.lograft.model.SettingsText;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.UnaryOperator;

/**
 * The file {@code lograft/profiles.properties} below {@code $XDG_CONFIG_HOME} or {@code $HOME/.config}. Only its owner
 * may read it. Several commands may change it at once.
 *
 * <pre>
 * prod.bootstrap=host1:7400,host2:7400
 * prod.security=/home/ann/prod-security
 * use=prod
 * </pre>
 */
public final class ProfileStore {
    private static final String BOOTSTRAP = ".bootstrap";
    private static final String SECURITY = ".security";
    private static final String USE = "use";

    private final Optional<Path> file;

    /** The environment alone says where the file is. Without either variable there are no profiles. */
    public ProfileStore(Map<String, String> environment) {
        file = directory(environment, "XDG_CONFIG_HOME")
                .or(() -> directory(environment, "HOME").map(home -> home.resolve(".config")))
                .map(config -> config.resolve("lograft").resolve("profiles.properties"));
    }

    private static Optional<Path> directory(Map<String, String> environment, String variable) {
        return Optional.ofNullable(environment.get(variable)).map(Path::of).filter(Path::isAbsolute);
    }

    /** A home that this user may not enter, as after {@code sudo -u}, has no profiles. */
    public Profiles read() {
        if (file.filter(Files::exists).isEmpty()) {
            return Profiles.NONE;
        }
        try {
            return parse(SettingsText.properties(text(file.get())));
        } catch (IOException e) {
            throw new CliFailure("STORAGE_ERROR", file.get() + " cannot be read: " + FileTrouble.text(e));
        } catch (IllegalArgumentException | CliFailure e) {
            throw new CliFailure("STORAGE_ERROR", file.get() + " is damaged, so edit or delete it: " + e.getMessage());
        }
    }

    /** Returns the profiles as they were before. */
    Profiles change(UnaryOperator<Profiles> change) throws IOException {
        Path target = file.orElseThrow(() -> new CliFailure(
                "INVALID_CONFIG", "there is no place for profiles; set HOME or XDG_CONFIG_HOME to an absolute path"));
        Files.createDirectories(
                target.getParent(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        try (FileChannel lock = FileChannel.open(
                target.resolveSibling("profiles.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            Profiles before = read();
            // A link into a repository of configuration files stays a link.
            OwnerFile.write(Files.exists(target) ? target.toRealPath() : target, content(change.apply(before)));
            return before;
        }
    }

    private static String text(Path file) throws IOException {
        try {
            return SettingsText.strict(Files.readAllBytes(file));
        } catch (IllegalArgumentException notText) {
            throw new IllegalArgumentException("it " + notText.getMessage(), notText);
        }
    }

    private static Profiles parse(Map<String, String> properties) {
        Profiles profiles = Profiles.NONE;
        for (String key : properties.keySet()) {
            if (key.endsWith(BOOTSTRAP)) {
                String name = key.substring(0, key.length() - BOOTSTRAP.length());
                profiles = profiles.with(new Profile(
                        name,
                        value(properties, key).orElseThrow(),
                        value(properties, name + SECURITY).map(Path::of)));
            }
        }
        return profiles.using(value(properties, USE));
    }

    /** A person who edits the file may leave a space behind a value, or put it in quotes. */
    private static Optional<String> value(Map<String, String> properties, String key) {
        return Optional.ofNullable(properties.get(key)).map(text -> text.strip().replaceFirst("^\"(.*)\"$", "$1"));
    }

    private static byte[] content(Profiles profiles) throws IOException {
        Properties properties = new Properties();
        profiles.byName().forEach((name, profile) -> {
            properties.setProperty(name + BOOTSTRAP, profile.bootstrap());
            profile.security().ifPresent(files -> properties.setProperty(name + SECURITY, files.toString()));
        });
        profiles.inUse().ifPresent(profile -> properties.setProperty(USE, profile.name()));
        StringWriter text = new StringWriter();
        properties.store(text, "Written by lograft profile");
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }
}
