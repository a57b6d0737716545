package io.lograft.metadata.ratis;

import io.lograft.model.BrokerId;
import java.io.IOException;
import java.io.StringReader;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A voter's metadata directory and its {@code meta.properties}. That file holds the broker id, a random directory id
 * and, once the voter belongs to a quorum, the initial voters with their directory ids. The file also records that the
 * voter has voted, so that lost Raft state is noticed: Ratis, the Raft library, would silently start over in an empty
 * directory.
 *
 * <p>Owned by: the thread that starts the voter. Any thread may read.
 */
public final class QuorumDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumDirectory.class);

    private static final String FILE = "meta.properties";
    private static final String FORMAT = "1";
    private static final String RAFT = "raft";
    private static final String STORE = "store";
    private static final String RETIRED = "retired";
    /** The configuration file of a Raft group. */
    private static final String CONFIGURATION = "current/raft-meta.conf";

    private static final int DIRECTORY_ID_DIGITS = 32;

    /** The content of {@code meta.properties}. */
    private record Content(
            String directoryId,
            List<Voter> formation,
            boolean hasVoted,
            boolean isRemoved,
            Optional<UUID> group,
            VoterAddressOverrides places) {

        static Content fresh() {
            return new Content(randomId(), List.of(), false, false, Optional.empty(), VoterAddressOverrides.UNKNOWN);
        }

        Content formedOf(List<Voter> voters) {
            return new Content(directoryId, voters, hasVoted, isRemoved, group, places);
        }

        Content at(VoterAddressOverrides now) {
            return new Content(directoryId, formation, hasVoted, isRemoved, group, now);
        }

        Content voted() {
            return new Content(directoryId, formation, true, isRemoved, group, places);
        }

        Content removed() {
            return new Content(directoryId, formation, hasVoted, true, group, places);
        }
    }

    private final Path dir;
    private final BrokerId broker;
    private final Optional<String> loss;
    private volatile Content content;

    private QuorumDirectory(Path dir, BrokerId broker, Optional<String> loss, Content content) {
        this.dir = dir;
        this.broker = broker;
        this.loss = loss;
        this.content = content;
    }

    /** Returns whether a voter has ever used the directory. */
    public static boolean isPresent(Path dir) throws IOException {
        return Files.exists(dir.resolve(FILE)) || holdsRaftGroup(dir);
    }

    /**
     * Opens the directory, or makes it with a fresh id. Throws IOException where it belongs to another broker or cannot
     * be read. Where a part of it is missing, {@link #loss} says so, and it must not be used before {@link #renew}.
     */
    public static QuorumDirectory open(Path dir, BrokerId broker) throws IOException {
        Files.createDirectories(dir);
        restrictPermissions(dir);
        Path file = dir.resolve(FILE);
        boolean holdsGroup = holdsRaftGroup(dir);
        if (!Files.exists(file)) {
            Optional<String> loss = holdsGroup
                    ? Optional.of(dir + " holds a Raft log but no " + FILE
                            + ", and a voter that has lost its identity must not vote")
                    : Optional.empty();
            QuorumDirectory fresh = new QuorumDirectory(dir, broker, loss, Content.fresh());
            if (loss.isEmpty()) {
                fresh.store();
            }
            return fresh;
        }
        Content content = load(file, broker);
        Optional<String> loss = content.hasVoted() && !content.isRemoved() && !holdsGroup
                ? Optional.of(dir + " has lost its Raft log, and with it the votes of broker " + broker)
                : Optional.empty();
        return new QuorumDirectory(dir, broker, loss, content);
    }

    /** The log and the store hold the hashes of passwords, in files whose modes Ratis and RocksDB choose. */
    private static void restrictPermissions(Path dir) {
        try {
            Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwx------"));
        } catch (IOException | UnsupportedOperationException notOurs) {
            LOG.warn(
                    "{} holds password hashes, and its mode cannot be set to 700 ({}); make the broker's user its owner",
                    dir,
                    notOurs.toString());
        }
    }

    private static String randomId() {
        UUID random = UUID.randomUUID();
        return HexFormat.of().toHexDigits(random.getMostSignificantBits())
                + HexFormat.of().toHexDigits(random.getLeastSignificantBits());
    }

    private static Content load(Path file, BrokerId broker) throws IOException {
        Properties properties = new Properties();
        String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        properties.load(new StringReader(text));
        if (!FORMAT.equals(properties.getProperty("format"))) {
            throw new IOException(file + " has format " + properties.getProperty("format") + ", expected " + FORMAT);
        }
        String owner = properties.getProperty("broker.id", "");
        if (!owner.equals(broker.toString())) {
            throw new IOException(file + " belongs to broker " + owner + ", this is broker " + broker);
        }
        // A file that was cut must not look like one of a voter that has never voted.
        if (!text.endsWith("\n")
                || !properties.getProperty("directory.id", "").matches("[0-9a-f]{32}")
                || !properties.getProperty("has.voted", "").matches("true|false")
                || properties.getProperty("voters") == null) {
            throw new IOException(file + " is damaged");
        }
        try {
            return new Content(
                    properties.getProperty("directory.id"),
                    list(properties, "voters", Voter::parse),
                    Boolean.parseBoolean(properties.getProperty("has.voted")),
                    Boolean.parseBoolean(properties.getProperty("removed")),
                    Optional.ofNullable(properties.getProperty("group")).map(UUID::fromString),
                    new VoterAddressOverrides(
                            list(properties, "configured", VoterAddress::parse),
                            list(properties, "reached", Voter::parse)));
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " is damaged: " + e.getMessage(), e);
        }
    }

    private static <T> List<T> list(Properties properties, String key, Function<String, T> parser) {
        String text = properties.getProperty(key, "");
        return text.isEmpty()
                ? List.of()
                : Arrays.stream(text.split(",", -1)).map(parser).toList();
    }

    private static String line(String key, List<?> values) {
        return values.stream().map(Object::toString).collect(Collectors.joining(",", key + "=", "\n"));
    }

    /**
     * Moves the quorum's files out of a log directory into their own directory. Does nothing if there are none, and can
     * be repeated after an interruption.
     *
     * <p>The log directory's {@code meta.properties} may have overwritten the voter's. That file is then rebuilt from
     * the Raft configuration. The configuration has only prefixes of the directory ids, so the group id is stored
     * instead of being derived.
     */
    public static void moveOut(Path logDir, Path dir, BrokerId broker) throws IOException {
        boolean isOwnFile = isOurs(logDir.resolve(FILE));
        if (!isOwnFile && !holdsRaftGroup(logDir)) {
            return;
        }
        Files.createDirectories(dir);
        if (isOwnFile) {
            Files.move(logDir.resolve(FILE), dir.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
        } else if (!Files.exists(dir.resolve(FILE))) {
            new QuorumDirectory(dir, broker, Optional.empty(), contentOf(logDir.resolve(RAFT), broker)).store();
        }
        // The Raft log moves last, because its presence marks the move as unfinished.
        for (String name : List.of(RETIRED, STORE, RAFT)) {
            if (Files.exists(logDir.resolve(name))) {
                Files.move(logDir.resolve(name), dir.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            }
        }
        force(dir);
        force(logDir);
    }

    private static boolean isOurs(Path file) throws IOException {
        if (!Files.exists(file)) {
            return false;
        }
        Properties properties = new Properties();
        properties.load(new StringReader(Files.readString(file, StandardCharsets.ISO_8859_1)));
        return FORMAT.equals(properties.getProperty("format"));
    }

    private static Content contentOf(Path raft, BrokerId broker) throws IOException {
        try (Stream<Path> groups = Files.list(raft)) {
            Path group = groups.filter(entry -> Files.exists(entry.resolve(CONFIGURATION)))
                    .findFirst()
                    .orElseThrow(() -> new IOException(raft + " does not list the voters"));
            List<Voter> voters = membersIn(group);
            String own = voters.stream()
                    .filter(voter -> voter.address().broker().equals(broker))
                    .map(Voter::directoryId)
                    .findFirst()
                    .orElseThrow(() -> new IOException(group + " has no vote of broker " + broker));
            String directoryId = own + "0".repeat(DIRECTORY_ID_DIGITS - own.length());
            UUID id = UUID.fromString(group.getFileName().toString());
            return new Content(
                    directoryId, Voter.sorted(voters), true, false, Optional.of(id), VoterAddressOverrides.UNKNOWN);
        }
    }

    private static List<Voter> membersIn(Path group) throws IOException {
        LogEntryProto entry = LogEntryProto.parseFrom(Files.readAllBytes(group.resolve(CONFIGURATION)));
        return entry.getConfigurationEntry().getPeersList().stream()
                .map(peer -> RaftGroupMapper.voterOf(ProtoUtils.toRaftPeer(peer)))
                .toList();
    }

    private static boolean holdsRaftGroup(Path dir) throws IOException {
        Path raft = dir.resolve(RAFT);
        if (!Files.isDirectory(raft)) {
            return false;
        }
        try (Stream<Path> entries = Files.list(raft)) {
            return entries.anyMatch(entry -> Files.exists(entry.resolve("current/raft-meta")));
        }
    }

    /** 32 hexadecimal digits, made when the directory was. */
    public String directoryId() {
        return content.directoryId();
    }

    /** Describes the missing files; empty for a directory that is whole. */
    public Optional<String> loss() {
        return loss;
    }

    /** Returns whether this voter was removed from its quorum. */
    public boolean isRemoved() {
        return content.isRemoved();
    }

    /** The voters that the quorum was formed of, sorted by broker id; empty before it belongs to one. */
    public Optional<List<Voter>> formation() {
        return content.formation().isEmpty() ? Optional.empty() : Optional.of(content.formation());
    }

    /** The id of the Raft group, derived from the founding voters unless they are not known any more in full. */
    UUID groupOf(List<Voter> voters) {
        return content.group().orElseGet(() -> RaftGroupMapper.uuidOf(voters));
    }

    /** Durably stores the initial voters. Call it before the first vote. Later calls must pass the same voters. */
    void form(List<Voter> voters) throws IOException {
        List<Voter> sorted = Voter.sorted(voters);
        if (content.formation().equals(sorted)) {
            return;
        }
        if (!content.formation().isEmpty()) {
            throw new IllegalStateException("the quorum was formed of " + content.formation() + ", not of " + sorted);
        }
        content = content.formedOf(sorted);
        store();
    }

    /** Stores the controller's addresses of the members, which may have moved, before this voter joins. */
    public void storeMemberAddresses(List<Voter> members) throws IOException {
        storeAddresses(new VoterAddressOverrides(content.places().configured(), members));
    }

    /** Applies edits of {@code metadata.voters} to the voters' addresses, and stores the result durably. */
    VoterAddressOverrides updateAddresses(QuorumConfig config) throws IOException {
        VoterAddressOverrides before = content.places();
        List<Voter> members = storedMembers();
        try {
            storeAddresses(
                    members.isEmpty()
                            ? new VoterAddressOverrides(config.voters(), before.overrides())
                            : before.after(config, members, content.formation()));
        } catch (IllegalArgumentException shared) {
            throw new IOException(shared.getMessage(), shared);
        }
        for (Voter member : members) {
            VoterAddress now = content.places().of(member).address();
            if (!now.equals(before.of(member).address())) {
                LOG.warn(
                        "by metadata.voters, voter {} has moved to {}",
                        before.of(member).address(),
                        now);
            } else if (config.voters().stream()
                    .anyMatch(entry ->
                            entry.broker().equals(now.broker()) && !entry.raft().equals(now.raft()))) {
                LOG.warn(
                        "the entry of voter {} in metadata.voters is out of date, and is ignored; write {}",
                        now.broker(),
                        now);
            }
        }
        return content.places();
    }

    private List<Voter> storedMembers() throws IOException {
        Path group = raftDir().resolve(groupOf(content.formation()).toString());
        try {
            return Files.exists(group.resolve(CONFIGURATION)) ? membersIn(group) : List.of();
        } catch (InvalidProtocolBufferException | IllegalArgumentException damaged) {
            // Ratis finds the members in its log then.
            LOG.warn(
                    "{} is damaged, so only the founders can get new addresses at this start",
                    group.resolve(CONFIGURATION));
            return content.formation();
        }
    }

    private void storeAddresses(VoterAddressOverrides places) throws IOException {
        if (!places.equals(content.places())) {
            content = content.at(places);
            store();
        }
    }

    /** Durably records that Ratis has a log and votes here, so that their loss is detected later. */
    void markVoted() throws IOException {
        if (!content.hasVoted()) {
            content = content.voted();
            store();
        }
    }

    /** Durably records that this voter was removed, so that its Raft server is not started again. */
    public void markRemoved() throws IOException {
        content = content.removed();
        store();
    }

    /**
     * Starts over under another id, as another voter. The old files are moved below {@code retired}, and replace any
     * that are there.
     */
    public QuorumDirectory renew() throws IOException {
        return renew(RETIRED);
    }

    /** Starts over with a new directory id, moving the old files into the given subdirectory. */
    QuorumDirectory renew(String place) throws IOException {
        Path retired = dir.resolve(place);
        RaftSnapshotStorage.deleteTree(retired);
        Files.createDirectories(retired);
        for (String name : List.of(FILE, RAFT, STORE)) {
            Path part = dir.resolve(name);
            if (Files.exists(part)) {
                Files.move(part, retired.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            }
        }
        force(dir);
        return open(dir, broker);
    }

    private void store() throws IOException {
        String text = "# Who this voter of the metadata quorum is. Not to be edited, copied or deleted.\n"
                + "format=" + FORMAT + "\n"
                + "broker.id=" + broker + "\n"
                + "directory.id=" + content.directoryId() + "\n"
                + "has.voted=" + content.hasVoted() + "\n"
                + "removed=" + content.isRemoved() + "\n"
                + content.group().map(group -> "group=" + group + "\n").orElse("")
                + line("configured", content.places().configured())
                + line("reached", content.places().overrides()) + line("voters", content.formation());
        Path temporary = dir.resolve(FILE + ".tmp");
        Files.writeString(temporary, text);
        force(temporary);
        Files.move(temporary, dir.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
        force(dir);
    }

    private static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    Path raftDir() {
        return dir.resolve(RAFT);
    }

    Path storeDir() {
        return dir.resolve(STORE);
    }
}
