package io.lograft.metadata.ratis;

import io.lograft.model.BrokerId;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a {@link VoterIdentity} twice, in {@code meta.properties} and in a copy, so that the voter survives the loss of
 * either. Each has a checksum and the number of the write. The newest intact one counts, and repairs the other.
 *
 * <p>Versions before 0.7.0 ignore the copy, and write the file without a checksum. Such a file counts, because it may be
 * newer than the copy. Owned by: the thread that starts the voter.
 */
final class VoterIdentityFile {
    private static final Logger LOG = LoggerFactory.getLogger(VoterIdentityFile.class);
    static final String FILE = "meta.properties";
    static final String COPY = "meta.properties.copy";
    private static final String FORMAT = "1";
    private static final String COMMENT =
            "# Who this voter of the metadata quorum is. Not to be edited, copied or deleted.\n";
    private static final Pattern CHECKED = Pattern.compile("[^\n]*\nchecksum=([0-9a-f]{8})\n(.*)", Pattern.DOTALL);

    /** One of the two files. {@code writeCount} is empty for that of an earlier version. */
    private record Version(VoterIdentity identity, String owner, OptionalLong writeCount) {}

    private final Path dir;
    private final BrokerId broker;
    private long writeCount;

    VoterIdentityFile(Path dir, BrokerId broker) {
        this.dir = dir;
        this.broker = broker;
    }

    static boolean existsIn(Path dir) {
        return Files.exists(dir.resolve(FILE)) || Files.exists(dir.resolve(COPY));
    }

    /** Returns true if the directory's {@code meta.properties} is a voter's, and not that of a log directory. */
    static boolean isVotersIn(Path dir) throws IOException {
        return Files.exists(dir.resolve(FILE))
                && isVoters(Files.readAllLines(dir.resolve(FILE), StandardCharsets.ISO_8859_1));
    }

    static boolean isVoters(List<String> lines) {
        return lines.contains("format=" + FORMAT);
    }

    /** Returns empty if neither file exists. Throws if neither is intact, or if they belong to another broker. */
    Optional<VoterIdentity> load() throws IOException {
        List<Version> intact = new ArrayList<>();
        List<IOException> failures = new ArrayList<>();
        for (String name : List.of(FILE, COPY)) {
            if (Files.exists(dir.resolve(name))) {
                String text = new String(Files.readAllBytes(dir.resolve(name)), StandardCharsets.UTF_8);
                try {
                    intact.add(parse(text));
                } catch (IllegalArgumentException damaged) {
                    failures.add(new IOException(dir.resolve(name) + " is damaged: " + damaged.getMessage(), damaged));
                }
            }
        }
        if (intact.isEmpty()) {
            if (failures.isEmpty()) {
                return Optional.empty();
            }
            throw failures.getFirst();
        }
        Version newest = Collections.max(
                intact, Comparator.comparingLong(file -> file.writeCount().orElse(Long.MAX_VALUE)));
        if (!newest.owner().equals(broker.toString())) {
            throw new IOException(
                    dir.resolve(FILE) + " belongs to broker " + newest.owner() + ", this is broker " + broker);
        }
        writeCount = intact.stream()
                .mapToLong(file -> file.writeCount().orElse(0))
                .max()
                .orElseThrow();
        if (!intact.equals(List.of(newest, newest))) {
            failures.forEach(failure -> LOG.warn("{}. It is written again from its twin", failure.getMessage()));
            store(newest.identity());
        }
        return Optional.of(newest.identity());
    }

    private static Version parse(String text) throws IOException {
        Properties properties = new Properties();
        properties.load(new StringReader(text));
        Matcher checked = CHECKED.matcher(text);
        boolean hasChecksum = text.contains("checksum=") || text.contains("writes=");
        require(
                !hasChecksum || (checked.matches() && checked.group(1).equals(checksumOf(checked.group(2)))),
                "its checksum does not match");
        require(
                FORMAT.equals(properties.getProperty("format")),
                "it has format " + properties.getProperty("format") + ", expected " + FORMAT);
        // A file that was cut must not look like one of a voter that has never voted.
        require(
                text.endsWith("\n")
                        && properties.getProperty("directory.id", "").matches("[0-9a-f]{32}")
                        && properties.getProperty("has.voted", "").matches("true|false")
                        && properties.getProperty("voters") != null,
                "it is incomplete");
        VoterIdentity identity = new VoterIdentity(
                properties.getProperty("directory.id"),
                list(properties, "voters", Voter::parse),
                Boolean.parseBoolean(properties.getProperty("has.voted")),
                Boolean.parseBoolean(properties.getProperty("removed")),
                Optional.ofNullable(properties.getProperty("group")).map(UUID::fromString),
                new VoterAddressOverrides(
                        list(properties, "configured", VoterAddress::parse),
                        list(properties, "reached", Voter::parse)));
        return new Version(
                identity,
                properties.getProperty("broker.id", ""),
                hasChecksum ? OptionalLong.of(Long.parseLong(properties.getProperty("writes"))) : OptionalLong.empty());
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    private static <T> List<T> list(Properties properties, String key, Function<String, T> parser) {
        String text = properties.getProperty(key, "");
        return text.isEmpty()
                ? List.of()
                : Arrays.stream(text.split(",", -1)).map(parser).toList();
    }

    /** Writes both files, durably. */
    void store(VoterIdentity identity) throws IOException {
        writeCount++;
        String body = "writes=" + writeCount + "\n"
                + "format=" + FORMAT + "\n"
                + "broker.id=" + broker + "\n"
                + "directory.id=" + identity.directoryId() + "\n"
                + "has.voted=" + identity.hasVoted() + "\n"
                + "removed=" + identity.isRemoved() + "\n"
                + identity.group().map(group -> "group=" + group + "\n").orElse("")
                + line("configured", identity.places().configured())
                + line("reached", identity.places().overrides()) + line("voters", identity.formation());
        byte[] content = (COMMENT + "checksum=" + checksumOf(body) + "\n" + body).getBytes(StandardCharsets.UTF_8);
        VoterFiles.replace(dir.resolve(FILE), content);
        VoterFiles.replace(dir.resolve(COPY), content);
    }

    /** Continues the count of a former identity's writes, so that an old copy of its file never counts. */
    void continueAfter(VoterIdentityFile former) {
        writeCount = former.writeCount;
    }

    private static String line(String key, List<?> values) {
        return values.stream().map(Object::toString).collect(Collectors.joining(",", key + "=", "\n"));
    }

    private static String checksumOf(String body) {
        CRC32C checksum = new CRC32C();
        checksum.update(body.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits((int) checksum.getValue());
    }
}
