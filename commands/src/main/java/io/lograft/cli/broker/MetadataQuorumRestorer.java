package io.lograft.cli.broker;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.BlockedUser;
import io.lograft.access.Quota;
import io.lograft.access.StoredPassword;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.ConfigLoader;
import io.lograft.broker.app.config.KafkaServerProperties;
import io.lograft.broker.app.config.LocalMachineProbe;
import io.lograft.broker.app.disk.BrokerDirectoryLayout;
import io.lograft.broker.host.MetadataCopyFile;
import io.lograft.broker.log.io.NioFileStore;
import io.lograft.broker.service.RemoteStorageUse;
import io.lograft.cli.CliFailure;
import io.lograft.cli.local.ReadyProbe;
import io.lograft.metadata.control.MetadataBackupRestorer;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.ratis.MetadataBackup;
import io.lograft.metadata.ratis.MetadataRevision;
import io.lograft.metadata.ratis.QuorumConfig;
import io.lograft.metadata.ratis.QuorumRestore;
import io.lograft.model.AddressText;
import io.lograft.model.BrokerId;
import io.lograft.model.InternalTopic;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Creates a new single-voter metadata quorum in a stopped broker's directory. It takes the newest metadata among a backup
 * or the broker's own voter, and the copies in its log directories. Implements {@code metadata restore} and {@code metadata recover}.
 */
public final class MetadataQuorumRestorer {
    /**
     * The arguments of the command.
     *
     * @param backup empty: start from the broker's own metadata directory
     * @param kafkaFile a Kafka {@code server.properties}, which takes the place of {@code configFile}
     * @param ignoresNewerCopies take the backup even if a log directory has newer metadata
     * @param sets {@code KEY=VALUE}, as the broker is started with
     */
    public record Request(
            Optional<Path> backup,
            Optional<Path> configFile,
            Optional<Path> kafkaFile,
            List<String> sets,
            boolean isDryRun,
            boolean ignoresRemoteStorage,
            boolean ignoresNewerCopies) {}

    /**
     * The metadata that were taken, and the broker that is the only voter now.
     *
     * @param source the file or directory from which the metadata comes
     * @param isFromLogs that is the copy in a log directory, or no older than that
     * @param access empty for an open cluster without users and ACLs
     * @param uploads empty if remote storage was not read
     */
    public record Restored(
            Path source,
            boolean isFromLogs,
            String clusterId,
            long index,
            Instant time,
            int topicCount,
            boolean hasRegistry,
            int brokerId,
            Optional<RestoredAccess> access,
            Optional<LaterUploads> uploads) {}

    /** How many partitions have changed in remote storage since the metadata were saved, and sentences about that. */
    public record LaterUploads(int partitionCount, List<String> notes) {}

    /** The users and ACLs that the metadata hold. */
    public record RestoredAccess(List<String> passwordUsers, List<String> blockedUsers, long aclCount) {}

    private record Source(Path path, MetadataBackup backup, MetadataRevision revision) {
        Source(Path path, MetadataBackup backup) {
            this(path, backup, MetadataRevision.of(backup.image()));
        }
    }

    private MetadataQuorumRestorer() {}

    /**
     * Creates the quorum, unless this is a dry run. Throws {@link CliFailure} for an invalid configuration, or if a
     * broker of the cluster is running.
     */
    public static Restored restore(Request request, LaterUploadFinder finder, Map<String, String> environment)
            throws IOException {
        BrokerConfig config = configOf(request, environment);
        if (new BrokerDirectoryLayout(config).runningProcess().isPresent()) {
            throw stillRuns(config.brokerId());
        }
        QuorumConfig quorum = BrokerDirectoryLayout.quorum(config);
        Optional<Source> named = request.backup().isPresent()
                ? Optional.of(new Source(
                        request.backup().get(),
                        MetadataBackup.read(request.backup().get())))
                : QuorumRestore.salvage(quorum).map(own -> new Source(quorum.dir(), own));
        Optional<Source> copy = newestCopy(config, named);
        Optional<Source> newer = copy.filter(found ->
                named.isEmpty() || found.revision().isNewerThan(named.get().revision()));
        Source chosen = (request.ignoresNewerCopies() ? named : newer.or(() -> named))
                .orElseThrow(
                        () -> new IOException(quorum.dir() + " has no metadata, and the log directories have no copy;"
                                + " use another broker, or a backup with \"lograft metadata restore\""));
        MetadataBackup source = chosen.backup();
        ClusterImage image = source.image();
        new HarmfulUpgradeCheck(config, image).checkUserNames();
        if (!request.isDryRun()) {
            checkSafe(source);
        }
        Optional<LaterUploadFinder.Found> recovery =
                request.ignoresRemoteStorage() ? Optional.empty() : findLaterUploads(finder, config, image);
        if (!request.isDryRun()) {
            QuorumRestore.bootstrap(
                    quorum,
                    MetadataBackupRestorer.of(
                            chosen.revision()
                                    .markUnconfirmed(recovery.map(LaterUploadFinder.Found::image)
                                            .orElse(image)),
                            System.currentTimeMillis()));
        }
        return new Restored(
                chosen.path(),
                copy.filter(found -> !found.revision().isNewerThan(chosen.revision()))
                        .isPresent(),
                image.clusterId(),
                chosen.revision().index(),
                Instant.ofEpochMilli(source.timeMs()),
                image.topicCount(),
                image.topic(InternalTopic.SCHEMAS.topicName())
                        .filter(TopicImage::internal)
                        .isPresent(),
                config.brokerId().value(),
                accessIn(image.access().values(), config.security().mode()),
                recovery.map(LaterUploadFinder.Found::uploads));
    }

    /** Returns the newest copy in the log directories, of the same cluster as {@code named}. A failed disk is skipped. */
    private static Optional<Source> newestCopy(BrokerConfig config, Optional<Source> named) throws IOException {
        List<Source> copies = new ArrayList<>();
        for (Path directory : config.storage().directories()) {
            if (Files.isReadable(directory)) {
                MetadataCopyFile.read(new NioFileStore(directory))
                        .ifPresent(copy -> copies.add(new Source(directory.resolve(MetadataCopyFile.NAME), copy)));
            }
        }
        return copies.stream()
                .filter(copy -> named.isEmpty()
                        || named.get()
                                .backup()
                                .image()
                                .clusterId()
                                .equals(copy.backup().image().clusterId()))
                .max(Comparator.comparingLong(copy -> copy.revision().index()));
    }

    private static void checkSafe(MetadataBackup source) {
        // A broker that kept running would report its replicas as intact, and lead with them however few records they
        // have.
        for (BrokerImage broker : source.image().brokers().values()) {
            if (ReadyProbe.isTaken(new InetSocketAddress(
                    AddressText.bare(broker.address().host()), broker.address().port()))) {
                throw stillRuns(broker.id());
            }
        }
        if (System.currentTimeMillis() < source.timeMs()) {
            throw new CliFailure(
                    "UNSAFE_CHANGE",
                    "this machine's clock is behind the time of the metadata, " + Instant.ofEpochMilli(source.timeMs())
                            + "; set it");
        }
    }

    /**
     * Finds the uploads made since the metadata was saved. It runs even without tiered topics, because a topic may have
     * become tiered since.
     */
    private static Optional<LaterUploadFinder.Found> findLaterUploads(
            LaterUploadFinder finder, BrokerConfig config, ClusterImage image) {
        if (config.remote().url().isEmpty() && !RemoteStorageUse.hasBegun(image)) {
            return Optional.empty();
        }
        try {
            return Optional.of(finder.find(config, image));
        } catch (RequestFailedException failed) {
            throw new CliFailure(
                    failed.code().name(),
                    "cannot find the uploads since these metadata: " + failed.getMessage()
                            + ". If remote storage is gone for good, add --without-remote-storage");
        }
    }

    /** A secure cluster without entries is reported too: a user with a certificate may have been blocked since. */
    static Optional<RestoredAccess> accessIn(Collection<AccessEntry> entries, SecurityMode mode) {
        if (mode == SecurityMode.OPEN && entries.stream().allMatch(Quota.class::isInstance)) {
            return Optional.empty();
        }
        return Optional.of(new RestoredAccess(
                users(entries, StoredPassword.class, StoredPassword::user),
                users(entries, BlockedUser.class, BlockedUser::user),
                entries.stream().filter(AccessRule.class::isInstance).count()));
    }

    private static <E> List<String> users(Collection<AccessEntry> entries, Class<E> kind, Function<E, String> user) {
        return entries.stream()
                .filter(kind::isInstance)
                .map(kind::cast)
                .map(user)
                .distinct()
                .sorted()
                .toList();
    }

    private static BrokerConfig configOf(Request request, Map<String, String> environment) {
        try {
            BrokerConfig config = request.kafkaFile().isPresent()
                    ? ConfigLoader.read(
                                    KafkaServerProperties.read(
                                            request.kafkaFile().get(), request.sets(), LocalMachineProbe.real()),
                                    environment)
                            .config()
                    : ConfigLoader.load(request.configFile(), environment, request.sets());
            if (!config.isVoter()) {
                throw new ConfigException("metadata.voters does not name broker " + config.brokerId()
                        + ", so the others would not find it");
            }
            return config;
        } catch (ConfigException wrong) {
            throw new CliFailure("INVALID_CONFIG", wrong.getMessage());
        }
    }

    private static CliFailure stillRuns(BrokerId broker) {
        return new CliFailure(
                "UNSAFE_CHANGE", "broker " + broker + " still runs; stop all brokers of the cluster first");
    }
}
