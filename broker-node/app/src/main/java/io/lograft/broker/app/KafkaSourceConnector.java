package io.lograft.broker.app;

import io.lograft.broker.kafka.source.KafkaSourceCluster;
import io.lograft.broker.mirror.SourceCluster;
import io.lograft.broker.mirror.runtime.MirrorSourceConnector;
import io.lograft.broker.mirror.runtime.SourceSchemas;
import io.lograft.metadata.command.Mirror;
import java.util.Optional;

/** Connects mirrors to their sources over Kafka's protocol, with the client settings in this broker's files. */
final class KafkaSourceConnector implements MirrorSourceConnector {
    private final MirrorFiles files;
    private final MirrorRegistries registries;

    KafkaSourceConnector(MirrorFiles files, MirrorRegistries registries) {
        this.files = files;
        this.registries = registries;
    }

    @Override
    public SourceCluster connect(Mirror.Source source) {
        return new KafkaSourceCluster(source, files.read(source));
    }

    @Override
    public Optional<SourceSchemas> schemas(Mirror.Source source) {
        return registries.of(source);
    }
}
