package io.lograft.cli.broker;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.disk.BrokerDirectoryLayout;
import io.lograft.broker.app.member.KnownVotersFile;
import io.lograft.broker.host.MetadataCopyFile;
import io.lograft.broker.log.io.NioFileStore;
import io.lograft.cli.CliFailure;
import io.lograft.cli.local.ReadyProbe;
import io.lograft.client.ClusterDescription;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.LograftOptions;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.MetadataBackup;
import io.lograft.metadata.ratis.QuorumRestore;
import io.lograft.model.AddressText;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Refuses the start of a broker whose cluster is below {@link MetadataVersion#OLDEST_SERVED}, if older brokers still run
 * it, or if the raise to that version {@linkplain HarmfulUpgradeCheck would do harm}. It changes no file, so the former version can be started again.
 *
 * <p>A broker that does not answer counts as stopped. If most voters are old after all, nothing is raised,
 * and the broker's session refuses their metadata, which is still before the logs are opened.
 */
final class OldClusterGuard {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final BrokerConfig config;
    private final BrokerDirectoryLayout directories;

    OldClusterGuard(BrokerConfig config) {
        this.config = config;
        this.directories = new BrokerDirectoryLayout(config);
    }

    /** Throws {@link CliFailure} if the broker must not start. */
    void check() throws IOException {
        if (directories.haveSeenServedVersion()) {
            return;
        }
        Optional<ClusterImage> stored = storedMetadata();
        boolean isOld = stored.map(image -> image.metadataVersion() < MetadataVersion.OLDEST_SERVED)
                .orElseGet(directories::mayBelongToOldCluster);
        OptionalInt running = isOld ? runningVersion(stored) : OptionalInt.empty();
        if (stored.isPresent()) {
            HarmfulUpgradeCheck harm = new HarmfulUpgradeCheck(config, stored.get());
            harm.checkUserNames();
            // If the cluster is raised already, this broker only lags, and its metadata says nothing about the mirrors.
            if (running.orElse(0) < MetadataVersion.OLDEST_SERVED) {
                harm.checkQueues();
            }
        }
        // A broker of this version never serves at an old metadata version, so one that does is an older build.
        if (running.orElse(MetadataVersion.OLDEST_SERVED) < MetadataVersion.OLDEST_SERVED) {
            throw new CliFailure(
                    ErrorCode.UNSUPPORTED_VERSION.name(),
                    "nothing was changed: " + MetadataVersion.describeTooOld(running.getAsInt()));
        }
    }

    /** Returns the voter's metadata, or else a log directory's copy. A broker of 0.6.0 or earlier may have neither. */
    private Optional<ClusterImage> storedMetadata() throws IOException {
        Optional<MetadataBackup> found = metadataOfVoter();
        for (Path directory : config.storage().directories()) {
            if (found.isEmpty() && BrokerDirectoryLayout.isLogDirectory(directory)) {
                found = MetadataCopyFile.read(new NioFileStore(directory));
            }
        }
        return found.map(MetadataBackup::image);
    }

    /** A directory that cannot be read tells nothing. A voter's start reports it, and other brokers do not need it. */
    private Optional<MetadataBackup> metadataOfVoter() {
        try {
            return QuorumRestore.salvage(BrokerDirectoryLayout.quorum(config));
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    /** Returns the highest metadata version at which another broker of this cluster serves, if any does. */
    private OptionalInt runningVersion(Optional<ClusterImage> stored) {
        return otherBrokers(stored)
                .flatMap(address -> describe(address).stream())
                .filter(cluster ->
                        stored.stream().allMatch(own -> own.clusterId().equals(cluster.clusterId())))
                .mapToInt(ClusterDescription::metadataVersion)
                .max();
    }

    private Stream<InetSocketAddress> otherBrokers(Optional<ClusterImage> stored) {
        Map<BrokerId, InetSocketAddress> addresses = new TreeMap<>();
        stored.ifPresent(image -> image.brokers()
                .forEach((id, broker) -> addresses.put(
                        id,
                        InetSocketAddress.createUnresolved(
                                broker.address().host(), broker.address().port()))));
        new KnownVotersFile(
                        BrokerDirectoryLayout.quorum(config).dir(),
                        config.metadata().voters())
                .all()
                .forEach(voter -> addresses.put(
                        voter.broker(), InetSocketAddress.createUnresolved(voter.host(), voter.grpcPort())));
        addresses.remove(config.brokerId());
        return addresses.values().stream();
    }

    /** Returns empty if no broker serves at this address. */
    private Optional<ClusterDescription> describe(InetSocketAddress address) {
        if (!ReadyProbe.isTaken(new InetSocketAddress(AddressText.bare(address.getHostString()), address.getPort()))) {
            return Optional.empty();
        }
        LograftOptions options =
                new LograftOptions(AddressText.of(address.getHostString(), address.getPort()), TIMEOUT, TIMEOUT);
        try (Lograft cluster = Lograft.connectInside(options, config.security().credentialsOf(config.brokerId()))) {
            return Optional.of(cluster.admin().describeCluster())
                    .filter(described -> !described.clusterId().isEmpty());
        } catch (LograftException notServing) {
            return Optional.empty();
        }
    }
}
