package io.lograft.cli.broker;

import io.lograft.broker.access.login.BrokerCertificates;
import io.lograft.broker.access.login.CertificateSubjectMapper;
import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.cli.CliFailure;
import io.lograft.client.tls.Certificates;
import io.lograft.client.tls.TlsFiles;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Optional;

/** Refuses to raise old metadata if that would take the rights of users, or the position of a queue. Each check throws {@link CliFailure} with the cure. */
final class HarmfulUpgradeCheck {
    /** The only metadata version, that of Lograft 0.2.0, at which all users of {@code ca.crt} had their common names. */
    private static final int COMMON_NAMES_VERSION = 4;

    /** From this metadata version on, that of Lograft 0.5.0, a mirror copies queues. */
    private static final int MIRRORED_QUEUES_VERSION = 7;

    private final BrokerConfig config;
    private final ClusterImage stored;

    HarmfulUpgradeCheck(BrokerConfig config, ClusterImage stored) {
        this.config = config;
        this.stored = stored;
    }

    /** The metadata has neither cluster's queues, so any queue here may have the name of one at the source. */
    void checkQueues() {
        if (stored.metadataVersion() >= MIRRORED_QUEUES_VERSION) {
            return;
        }
        boolean hasQueues = stored.topic(InternalTopic.QUEUES.topicName())
                .filter(TopicImage::internal)
                .isPresent();
        for (Mirror mirror : stored.mirrors().all()) {
            if (hasQueues
                    && mirror.state() == Mirror.State.RUNNING
                    && stored.mirrors().linksOf(mirror.name()).stream().anyMatch(TopicLink::isReadOnly)) {
                throw new CliFailure(
                        ErrorCode.UNSAFE_CHANGE.name(),
                        "nothing was changed: mirror " + mirror.name() + " would begin to copy queues, and replace"
                                + " this cluster's queues of the same names. Run \"lograft mirror pause "
                                + mirror.name()
                                + "\" with the former version. After the upgrade, move such queues to other names, and resume the mirror");
            }
        }
    }

    /** This part also applies to a restored backup, whose mirrors the operator can pause before the cluster resumes. */
    void checkUserNames() throws IOException {
        Optional<X509Certificate> authority =
                stored.metadataVersion() == COMMON_NAMES_VERSION ? customAuthorityWithoutRules() : Optional.empty();
        if (authority.isPresent()) {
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
}
