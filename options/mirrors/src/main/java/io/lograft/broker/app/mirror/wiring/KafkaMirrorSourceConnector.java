package io.lograft.broker.app.mirror.wiring;

import io.lograft.broker.kafka.source.KafkaMirrorSourceClient;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.runtime.MirrorSchemaCopier;
import io.lograft.broker.mirror.runtime.MirrorSourceClientFactory;
import io.lograft.metadata.command.Mirror;
import java.util.Optional;

/** Connects mirrors to their sources over Kafka's protocol, with the client settings in this broker's files. */
final class KafkaMirrorSourceConnector implements MirrorSourceClientFactory {
    private final MirrorClientConfigReader files;
    private final MirrorSchemaCopiers copiers;

    KafkaMirrorSourceConnector(MirrorClientConfigReader files, MirrorSchemaCopiers copiers) {
        this.files = files;
        this.copiers = copiers;
    }

    @Override
    public SourceClusterClient connect(Mirror.Source source) {
        return new KafkaMirrorSourceClient(source, files.read(source));
    }

    @Override
    public Optional<MirrorSchemaCopier> schemas(Mirror.Source source) {
        return source.registryUrl().isEmpty() ? Optional.empty() : Optional.of(copiers.of(source));
    }
}
