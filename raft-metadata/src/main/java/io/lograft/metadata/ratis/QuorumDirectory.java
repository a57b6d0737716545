package io.lograft.metadata.ratis;

import io.lograft.model.BrokerId;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A voter's metadata directory, and the {@link VoterIdentity} that is stored in it. The identity also records that the
 * voter has voted, so that lost Raft state is noticed: Ratis, the Raft library, would silently start over in an empty
 * directory.
 *
 * <p>Owned by: the thread that starts the voter. Any thread may read.
 */
public final class QuorumDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumDirectory.class);
    private static final int DESCRIPTORS_TO_START = 64;

    private static final String FILE = VoterIdentityFile.FILE;
    private static final String RAFT = VoterFiles.RAFT;
    private static final String STORE = VoterFiles.STORE;
    private static final String RETIRED = "retired";
    /** The configuration file of a Raft group. */
    private static final String CONFIGURATION = "current/raft-meta.conf";

    private static final int DIRECTORY_ID_DIGITS = 32;

    private final Path dir;
    private final BrokerId broker;
    private final Optional<String> loss;
    private final VoterIdentityFile file;
    private volatile VoterIdentity content;

    private QuorumDirectory(
            Path dir, BrokerId broker, Optional<String> loss, VoterIdentityFile file, VoterIdentity content) {
        this.dir = dir;
        this.broker = broker;
        this.loss = loss;
        this.file = file;
        this.content = content;
    }

    /** Returns whether these lines of a {@code meta.properties} are a voter's. A log directory has a file of that name too. */
    public static boolean isVoterIdentity(List<String> lines) {
        return VoterIdentityFile.isVoters(lines);
    }

    /** Returns whether a voter has ever used the directory. */
    public static boolean isPresent(Path dir) throws IOException {
        return VoterIdentityFile.existsIn(dir) || holdsRaftGroup(dir);
    }

    /**
     * Opens the directory, or makes it with a fresh id. Throws IOException where it belongs to another broker or cannot
     * be read. Where its identity is missing, {@link #loss} says so, and it must not be used before {@link #renew}.
     */
    public static QuorumDirectory open(Path dir, BrokerId broker) throws IOException {
        return open(dir, broker, new VoterIdentityFile(dir, broker));
    }

    private static QuorumDirectory open(Path dir, BrokerId broker, VoterIdentityFile file) throws IOException {
        Files.createDirectories(dir);
        restrictPermissions(dir);
        Optional<VoterIdentity> stored = file.load();
        Optional<String> loss = stored.isEmpty() && holdsRaftGroup(dir)
                ? Optional.of(dir + " holds a Raft log but no " + FILE
                        + ", and a voter that has lost its identity must not vote")
                : Optional.empty();
        QuorumDirectory directory =
                new QuorumDirectory(dir, broker, loss, file, stored.orElseGet(VoterIdentity::fresh));
        if (stored.isEmpty() && loss.isEmpty()) {
            directory.store();
        }
        return directory;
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

    /**
     * Moves the quorum's files out of a log directory into their own directory. Does nothing if there are none, and can
     * be repeated after an interruption.
     *
     * <p>The log directory's {@code meta.properties} may have overwritten the voter's. That file is then rebuilt from
     * the Raft configuration. The configuration has only prefixes of the directory ids, so the group id is stored
     * instead of being derived.
     */
    public static void moveOut(Path logDir, Path dir, BrokerId broker) throws IOException {
        boolean isOwnFile = VoterIdentityFile.isVotersIn(logDir);
        if (!isOwnFile && !holdsRaftGroup(logDir)) {
            return;
        }
        Files.createDirectories(dir);
        if (isOwnFile) {
            Files.move(logDir.resolve(FILE), dir.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
        } else if (!Files.exists(dir.resolve(FILE))) {
            new VoterIdentityFile(dir, broker).store(contentOf(logDir.resolve(RAFT), broker));
        }
        // The Raft log moves last, because its presence marks the move as unfinished.
        for (String name : List.of(VoterIdentityFile.COPY, RETIRED, STORE, RAFT)) {
            if (Files.exists(logDir.resolve(name))) {
                Files.move(logDir.resolve(name), dir.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            }
        }
        VoterFiles.force(dir);
        VoterFiles.force(logDir);
    }

    private static VoterIdentity contentOf(Path raft, BrokerId broker) throws IOException {
        try (Stream<Path> groups = Files.list(raft)) {
            Path group = groups.filter(entry -> Files.exists(entry.resolve(CONFIGURATION)))
                    .findFirst()
                    .orElseThrow(() -> new IOException(raft + " does not list the voters"));
            List<Voter> voters =
                    membersIn(group).orElseThrow(() -> new IOException(group + " does not list the voters"));
            String own = voters.stream()
                    .filter(voter -> voter.address().broker().equals(broker))
                    .map(Voter::directoryId)
                    .findFirst()
                    .orElseThrow(() -> new IOException(group + " has no vote of broker " + broker));
            String directoryId = own + "0".repeat(DIRECTORY_ID_DIGITS - own.length());
            UUID id = UUID.fromString(group.getFileName().toString());
            return new VoterIdentity(
                    directoryId, Voter.sorted(voters), true, false, Optional.of(id), VoterAddressOverrides.UNKNOWN);
        }
    }

    private static Optional<List<Voter>> membersIn(Path group) throws IOException {
        Path file = group.resolve(CONFIGURATION);
        return Files.exists(file)
                ? RaftGroupMapper.votersIn(ByteString.copyFrom(Files.readAllBytes(file)))
                : Optional.empty();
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
        List<Voter> members = membersIn(files().group()).orElse(List.of());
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

    private void storeAddresses(VoterAddressOverrides places) throws IOException {
        if (!places.equals(content.places())) {
            content = content.at(places);
            store();
        }
    }

    boolean hasVoted() {
        return content.hasVoted();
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
        VoterFiles.deleteTree(retired);
        Files.createDirectories(retired);
        for (String name :
                List.of(VoterIdentityFile.COPY, FILE, RAFT, STORE, VoterFiles.DAMAGED, VoterFiles.LOSS_MARK)) {
            Path part = dir.resolve(name);
            if (Files.exists(part)) {
                Files.move(part, retired.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            }
        }
        VoterFiles.force(dir);
        VoterIdentityFile next = new VoterIdentityFile(dir, broker);
        next.continueAfter(file);
        return open(dir, broker, next);
    }

    private void store() throws IOException {
        file.store(content);
    }

    /** Returns the paths of the Raft state. The voter must belong to a quorum. */
    VoterFiles files() {
        return new VoterFiles(dir, groupOf(content.formation()));
    }

    /**
     * Throws unless the process can open as many files as a voter needs to start. So a start that is repeated
     * does not fail half way each time.
     */
    public void checkSpareDescriptors() throws IOException {
        List<FileChannel> opened = new ArrayList<>();
        try {
            while (opened.size() < DESCRIPTORS_TO_START) {
                opened.add(FileChannel.open(files().dir()));
            }
        } finally {
            for (FileChannel channel : opened) {
                channel.close();
            }
        }
    }
}
