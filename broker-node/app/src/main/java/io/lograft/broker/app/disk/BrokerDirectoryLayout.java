package io.lograft.broker.app.disk;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.MetadataQuorumConfig;
import io.lograft.broker.app.config.StorageConfig;
import io.lograft.broker.app.process.ProcessIdentity;
import io.lograft.broker.host.MetadataCopyFile;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.io.NioFileStore;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.ratis.MetadataBackup;
import io.lograft.metadata.ratis.QuorumConfig;
import io.lograft.metadata.ratis.QuorumDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Locates, creates and checks a broker's log and metadata directories at startup. It also maintains {@code broker.pid}
 * in the first usable log directory. That file is only for operators and {@code broker stop}: the log directory's lock
 * is what keeps out a second broker.
 */
public final class BrokerDirectoryLayout {
    private static final String SHARED_NAME = "metadata";
    private static final String PID_FILE = "broker.pid";

    private final BrokerConfig config;

    public BrokerDirectoryLayout(BrokerConfig config) {
        this.config = config;
    }

    /** File that a broker in the background writes its output to. */
    public Path outputFile() {
        return first().toAbsolutePath().normalize().resolve("broker.out");
    }

    /** File of the audit log, unless {@code security.audit.file} names another. */
    public Path auditFile() {
        return config.security().auditFile().orElseGet(() -> first().resolve("audit.jsonl"));
    }

    /**
     * Creates what is missing, and fails with one line where a directory cannot be used. Of several log directories one
     * may be broken: its replicas are offline then.
     */
    public void prepare() throws ConfigException {
        Map<Path, Path> byRealPath = new HashMap<>();
        for (Path directory : config.storage().directories()) {
            refuseOtherKind(StorageConfig.DIRECTORIES_KEY, directory);
            Path twin = byRealPath.put(real(directory), directory);
            if (twin != null) {
                throw new ConfigException(StorageConfig.DIRECTORIES_KEY + " has " + twin + " and " + directory
                        + ", which are the same directory; remove one");
            }
        }
        refuseOtherKind(MetadataQuorumConfig.DIRECTORY_KEY, config.metadata().directory());
        List<Path> all = new ArrayList<>(config.storage().directories());
        if (!isShared(config)) {
            all.add(config.metadata().directory());
        }
        MissingMountChecker.OF_MACHINE.check(all);
        ConfigException unusable = null;
        boolean isOneUsable = false;
        for (Path directory : config.storage().directories()) {
            try {
                prepare(StorageConfig.DIRECTORIES_KEY, directory);
                isOneUsable = true;
            } catch (ConfigException failed) {
                boolean isNoDirectory = Files.exists(directory) && !Files.isDirectory(directory);
                if (isNoDirectory) {
                    throw failed;
                }
                unusable = failed;
            }
        }
        if (!isOneUsable && unusable != null) {
            throw unusable;
        }
        if (config.isVoter()) {
            prepare(MetadataQuorumConfig.DIRECTORY_KEY, metadataDirectory(config));
        }
        MissingMountChecker.OF_MACHINE.recordMounts(all);
    }

    /**
     * Returns the directory of the quorum's files. If {@code metadata.dir} is also a log directory, as is common in
     * Kafka, that is a subdirectory, because both need a {@code meta.properties}.
     */
    static Path metadataDirectory(BrokerConfig config) {
        Path named = config.metadata().directory();
        return isShared(config) ? named.resolve(SHARED_NAME) : named;
    }

    private static boolean isShared(BrokerConfig config) {
        Path metadata = real(config.metadata().directory());
        return config.storage().directories().stream()
                .anyMatch(logs -> real(logs).equals(metadata));
    }

    /** Returns true if a broker has used this directory for its logs. */
    public static boolean isLogDirectory(Path directory) {
        return DirectoryKind.of(directory) == DirectoryKind.LOGS;
    }

    /** Returns true if a log directory proves that its cluster has reached a metadata version at which this build serves. */
    public boolean haveSeenServedVersion() {
        return config.storage().directories().stream()
                .flatMapToInt(directory -> MetadataBackup.versionOf(directory.resolve(MetadataCopyFile.NAME)).stream())
                .anyMatch(version -> version >= MetadataVersion.OLDEST_SERVED);
    }

    /**
     * Returns true if the log directories have been used, but not provably at a metadata version at which this build
     * serves. The operator may then still need them for an older build, which cannot read what this one writes.
     */
    public boolean mayBelongToOldCluster() {
        return config.storage().directories().stream().anyMatch(BrokerDirectoryLayout::isLogDirectory)
                && !haveSeenServedVersion();
    }

    /** Returns the absolute path, without symbolic links if it exists. */
    public static Path real(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException notThere) {
            return path.toAbsolutePath().normalize();
        }
    }

    /** The settings of this broker's voter, with the directory as it is used. */
    public static QuorumConfig quorum(BrokerConfig config) {
        return config.quorum().withDir(metadataDirectory(config));
    }

    /**
     * Moves the quorum's files into their subdirectory. The first Lograft version put them directly in a shared log
     * directory, from which a broker cannot restart.
     */
    public static void migrateMetadataDirectory(BrokerConfig config) throws IOException {
        Path shared = config.metadata().directory();
        if (isShared(config) && Files.isDirectory(shared) && !LogDirectory.isInUse(new NioFileStore(shared))) {
            QuorumDirectory.moveOut(shared, metadataDirectory(config), config.brokerId());
        }
    }

    /** Refuses the directory of a Kafka broker, which a reused file of settings may name, and one of the other setting. */
    private void refuseOtherKind(String key, Path directory) throws ConfigException {
        boolean isForLogs = key.equals(StorageConfig.DIRECTORIES_KEY);
        boolean isForBoth = isShared(config)
                && real(directory).equals(real(config.metadata().directory()));
        String found = key + "=" + directory + " is ";
        String check = "; check " + StorageConfig.DIRECTORIES_KEY + " and " + MetadataQuorumConfig.DIRECTORY_KEY;
        DirectoryKind kind = DirectoryKind.of(directory);
        if (kind == DirectoryKind.KAFKA) {
            throw new ConfigException(
                    found + "the directory of a Kafka broker, which Lograft cannot use; choose another directory");
        }
        if (kind == DirectoryKind.METADATA && isForLogs && !isForBoth) {
            throw new ConfigException(found + "a metadata directory" + check);
        }
        if (kind == DirectoryKind.LOGS && !isForLogs && !isForBoth && config.isVoter()) {
            Path inner = directory.resolve(SHARED_NAME);
            boolean hasMetadata = DirectoryKind.of(inner) == DirectoryKind.METADATA;
            throw new ConfigException(
                    found + "a log directory" + (hasMetadata ? ", whose metadata are in " + inner : "") + check);
        }
    }

    /** Closes the log directories to other users. The quorum does that for its own directory. */
    public void restrictModes() {
        config.storage().directories().stream().filter(Files::isDirectory).forEach(DirectoryModeRestrictor::restrict);
    }

    /** Returns a sentence that names the log directory if it has no data yet. Call it before the broker starts. */
    public Optional<String> noteOnFirstStart() {
        boolean hasData = Stream.concat(config.storage().directories().stream(), Stream.of(metadataDirectory(config)))
                .anyMatch(directory -> Files.exists(directory.resolve("meta.properties")));
        MetadataQuorumConfig quorum = config.metadata();
        boolean isAlone = config.isVoter()
                && quorum.voters().size() == 1
                && quorum.bootstrap().isEmpty();
        return hasData
                ? Optional.empty()
                : Optional.of(first().toAbsolutePath().normalize() + " had no data, so this is a new "
                        + (isAlone ? "cluster, without topics" : "broker, of a new cluster or of one that is running"));
    }

    /** The reserves that keep room for checkpoints and metadata when other programs fill the disks. */
    public static List<DiskReserve> reserves(BrokerConfig config) {
        List<DiskReserve> reserves = new ArrayList<>();
        config.storage().directories().stream().map(DiskReserve::new).forEach(reserves::add);
        if (config.isVoter()) {
            reserves.add(new DiskReserve(metadataDirectory(config)));
        }
        return reserves;
    }

    /** The process that was started last with these directories, if it still runs and has them open. */
    public Optional<ProcessHandle> runningProcess() throws IOException {
        return runningProcessOf(first());
    }

    /** The process that was started last with this as its first log directory, if it still runs and has it open. */
    public static Optional<ProcessHandle> runningProcessOf(Path logDirectory) throws IOException {
        try {
            // ISO-8859-1 decodes any bytes, so a damaged file just names no process and does not block the start.
            String text = Files.readString(logDirectory.resolve(PID_FILE), StandardCharsets.ISO_8859_1);
            Optional<ProcessHandle> named = ProcessIdentity.parse(text).flatMap(ProcessIdentity::find);
            return named.isPresent() && isInUse(logDirectory) ? named : Optional.empty();
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /**
     * Checks the directory's lock. In a copy of a running broker's directory, the PID file names a process that uses
     * the original.
     */
    private static boolean isInUse(Path logDirectory) throws IOException {
        try {
            return LogDirectory.isInUse(new NioFileStore(logDirectory));
        } catch (AccessDeniedException othersLock) {
            return true;
        }
    }

    /** Writes the PID file for this process. */
    public void markRunning() throws IOException {
        Files.writeString(pidFile(), ProcessIdentity.of(ProcessHandle.current()).text());
    }

    /** Deletes the PID file that {@link #markRunning} wrote. */
    public void unmark() throws IOException {
        Files.deleteIfExists(pidFile());
    }

    private static void prepare(String key, Path directory) throws ConfigException {
        String reason;
        try {
            Files.createDirectories(directory);
            FilePermissionChecker.ofThisProcess().check(directory);
            new DiskReserve(directory).adjust();
            Files.delete(Files.createTempFile(directory, ".probe", null));
            return;
        } catch (FileAlreadyExistsException e) {
            reason = "it is not a directory";
        } catch (IOException e) {
            reason = StartupErrorFormatter.describe(e);
        }
        throw new ConfigException(key + "=" + directory + " cannot be used (" + reason
                + "); allowed: a directory that this user can create or write to");
    }

    private Path pidFile() {
        return first().resolve(PID_FILE);
    }

    /**
     * Returns the first writable log directory. All processes choose the same one, unless a disk fails or returns in
     * between.
     */
    private Path first() {
        List<Path> all = config.storage().directories();
        return all.stream().filter(Files::isWritable).findFirst().orElse(all.get(0));
    }
}
