package io.lograft.broker.app.disk;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.MetadataConfig;
import io.lograft.broker.app.config.StorageConfig;
import io.lograft.broker.app.process.ProcessMark;
import io.lograft.broker.log.LogDirectory;
import io.lograft.broker.log.io.NioFileStore;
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
import java.util.List;
import java.util.Optional;

/**
 * The directories of a broker as its process sees them: whether they can be used, and the file {@code broker.pid} in
 * the first log directory that can be used, which says what process uses them. The file is for people and for
 * {@code broker stop}; what keeps two brokers apart is the lock that the logs take.
 */
public final class DirectoryLayout {
    private static final String SHARED_NAME = "metadata";

    private final BrokerConfig config;

    public DirectoryLayout(BrokerConfig config) {
        this.config = config;
    }

    /** File that a broker in the background writes its output to. */
    public Path outputFile() {
        return first().resolve("broker.out");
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
        for (Path directory : config.storage().directories()) {
            refuseKafkas(StorageConfig.DIRECTORIES_KEY, directory);
        }
        refuseKafkas(MetadataConfig.DIRECTORY_KEY, config.metadata().directory());
        List<Path> all = new ArrayList<>(config.storage().directories());
        if (!isShared(config)) {
            all.add(config.metadata().directory());
        }
        ExpectedMounts.OF_MACHINE.check(all);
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
            prepare(MetadataConfig.DIRECTORY_KEY, metadataDirectory(config));
        }
        ExpectedMounts.OF_MACHINE.remember(all);
    }

    /**
     * Where the metadata are. {@code metadata.dir} may be one of the log directories, as users of Kafka write it; the
     * metadata have a directory in it then, since both have a file {@code meta.properties}.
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

    static Path real(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException notThere) {
            return path.toAbsolutePath().normalize();
        }
    }

    /** The settings of this broker's voter, with the directory as it is used. */
    public static QuorumConfig quorum(BrokerConfig config) {
        return config.quorum().in(metadataDirectory(config));
    }

    /**
     * The first version left the metadata among the logs, and did not start again then: they get their directory now.
     */
    public static void separate(BrokerConfig config) throws IOException {
        Path shared = config.metadata().directory();
        if (isShared(config) && Files.isDirectory(shared) && !LogDirectory.isInUse(new NioFileStore(shared))) {
            QuorumDirectory.moveOut(shared, metadataDirectory(config), config.brokerId());
        }
    }

    /** Those who start with the settings of their Kafka broker name its directories, too. */
    private static void refuseKafkas(String key, Path directory) throws ConfigException {
        String text;
        try {
            text = Files.readString(directory.resolve("meta.properties"), StandardCharsets.ISO_8859_1);
        } catch (IOException unreadable) {
            return; // Most often there is none yet; what else is wrong with it shows when it is used.
        }
        boolean isKafkas = text.lines().anyMatch(line -> line.matches("version=[01]"))
                && text.lines().noneMatch(line -> line.startsWith("broker.epoch="));
        if (isKafkas) {
            throw new ConfigException(key + "=" + directory
                    + " is the directory of a Kafka broker, which Lograft cannot use; choose another directory");
        }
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
        try {
            // Any byte is a character of this one: a damaged file names no process, and keeps no broker from starting.
            String text = Files.readString(pidFile(), StandardCharsets.ISO_8859_1);
            Optional<ProcessHandle> named = ProcessMark.parse(text).flatMap(ProcessMark::find);
            return named.isPresent() && isInUse() ? named : Optional.empty();
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** In a copy of a running broker's directory the file names a process that has the original. */
    private boolean isInUse() throws IOException {
        try {
            return LogDirectory.isInUse(new NioFileStore(first()));
        } catch (AccessDeniedException othersLock) {
            return true;
        }
    }

    /** Says that this process uses the directories. */
    public void markRunning() throws IOException {
        Files.writeString(pidFile(), ProcessMark.of(ProcessHandle.current()).text());
    }

    /** Takes back what {@link #markRunning} said. */
    public void unmark() throws IOException {
        Files.deleteIfExists(pidFile());
    }

    private static void prepare(String key, Path directory) throws ConfigException {
        String reason;
        try {
            Files.createDirectories(directory);
            OwnFiles.ofThisProcess().check(directory);
            new DiskReserve(directory).look();
            Files.delete(Files.createTempFile(directory, ".probe", null));
            return;
        } catch (FileAlreadyExistsException e) {
            reason = "it is not a directory";
        } catch (IOException e) {
            reason = StartFailure.describe(e);
        }
        throw new ConfigException(key + "=" + directory + " cannot be used (" + reason
                + "); allowed: a directory that this user can create or write to");
    }

    private Path pidFile() {
        return first().resolve("broker.pid");
    }

    /**
     * The first that can be written to: the same one for every process, unless a disk breaks or comes back meanwhile.
     */
    private Path first() {
        List<Path> all = config.storage().directories();
        return all.stream().filter(Files::isWritable).findFirst().orElse(all.get(0));
    }
}
