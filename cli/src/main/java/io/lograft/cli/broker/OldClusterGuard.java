package io.lograft.cli.broker;

import io.lograft.broker.access.login.BrokerCertificates;
import io.lograft.broker.access.login.CertificateSubjectMapper;
import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.disk.BrokerDirectoryLayout;
import io.lograft.broker.app.member.KnownVotersFile;
import io.lograft.cli.CliFailure;
import io.lograft.cli.local.ReadyProbe;
import io.lograft.client.ClusterDescription;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.LograftOptions;
import io.lograft.client.tls.Certificates;
import io.lograft.client.tls.TlsFiles;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.ratis.QuorumRestore;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.model.AddressText;
import io.lograft.model.ErrorCode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Refuses the start of a broker whose cluster is below {@link MetadataVersion#OLDEST_SERVED}, if older brokers still run
 * it, or if the raise to that version would do harm. It changes no file, so the former version can be started again.
 *
 * <p>A voter that does not answer counts as stopped. If it runs after all, the broker's session refuses its metadata,
 * which is still before the logs are opened.
 */
final class OldClusterGuard {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** The only metadata version, that of Lograft 0.2.0, at which all users of {@code ca.crt} had their common names. */
    private static final int COMMON_NAMES_VERSION = 4;

    private final BrokerConfig config;
    private final BrokerDirectoryLayout directories;

    OldClusterGuard(BrokerConfig config) {
        this.config = config;
        this.directories = new BrokerDirectoryLayout(config);
    }

    /** Throws {@link CliFailure} if the broker must not start. */
    void check() throws IOException {
        if (!directories.mayBelongToOldCluster()) {
            return;
        }
        OptionalInt running =
                otherVoters().flatMapToInt(voter -> versionAt(voter).stream()).max();
        if (running.isEmpty()) {
            checkUserNames();
        } else if (running.getAsInt() < MetadataVersion.OLDEST_SERVED) {
            throw new CliFailure(
                    ErrorCode.UNSUPPORTED_VERSION.name(),
                    "nothing was changed: " + MetadataVersion.describeTooOld(running.getAsInt()));
        }
    }

    private Stream<VoterAddress> otherVoters() {
        return new KnownVotersFile(
                        BrokerDirectoryLayout.quorum(config).dir(),
                        config.metadata().voters())
                .all().stream().filter(voter -> !voter.broker().equals(config.brokerId()));
    }

    /** Returns the metadata version at which this voter serves, or empty if it does not. */
    private OptionalInt versionAt(VoterAddress voter) {
        if (!ReadyProbe.isTaken(new InetSocketAddress(AddressText.bare(voter.host()), voter.grpcPort()))) {
            return OptionalInt.empty();
        }
        LograftOptions options = new LograftOptions(AddressText.of(voter.host(), voter.grpcPort()), TIMEOUT, TIMEOUT);
        try (Lograft cluster = Lograft.connectInside(options, config.security().credentialsOf(config.brokerId()))) {
            ClusterDescription described = cluster.admin().describeCluster();
            return described.clusterId().isEmpty() ? OptionalInt.empty() : OptionalInt.of(described.metadataVersion());
        } catch (LograftException notServing) {
            return OptionalInt.empty();
        }
    }

    /** The voters know the version, and the raise needs a majority of them. */
    private void checkUserNames() throws IOException {
        Optional<X509Certificate> authority = customAuthorityWithoutRules();
        if (authority.isPresent() && storedVersion().equals(OptionalInt.of(COMMON_NAMES_VERSION))) {
            throw new CliFailure(
                    ErrorCode.UNSAFE_CHANGE.name(),
                    "nothing was changed: Lograft 0.2.0 named the users with a certificate of "
                            + authority.get().getSubjectX500Principal().getName()
                            + " by their common name, and this version would take their whole subject."
                            + " Set ssl.principal.mapping.rules on every broker: a rule such as"
                            + " RULE:^CN=([^,]+),OU=Lograft,O=Shop$/$1/,DEFAULT keeps common names,"
                            + " and DEFAULT alone chooses whole subjects");
        }
    }

    private Optional<X509Certificate> customAuthorityWithoutRules() throws IOException {
        Optional<Path> directory = config.security().directoryOf(config.brokerId());
        if (directory.isEmpty() || !config.security().subjectNames().equals(CertificateSubjectMapper.WHOLE_SUBJECT)) {
            return Optional.empty();
        }
        return new TlsFiles(directory.get(), BrokerCertificates.requirementsFor(config.brokerId()))
                .content().authorities().certificates().stream()
                        .filter(authority -> !Certificates.isLograftAuthority(authority))
                        .findFirst();
    }

    private OptionalInt storedVersion() throws IOException {
        OptionalInt copied = directories.storedMetadataVersion();
        return copied.isPresent()
                ? copied
                : QuorumRestore.salvage(BrokerDirectoryLayout.quorum(config)).stream()
                        .mapToInt(own -> own.image().metadataVersion())
                        .findFirst();
    }
}
