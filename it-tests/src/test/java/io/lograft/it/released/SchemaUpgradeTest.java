package io.lograft.it.released;

import static io.lograft.it.schema.RegistryCalls.labelled;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.schema.RegistryCalls;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The registry writes nothing while a broker of 0.3.0 could come back, and leaves a user's topic of its name alone. */
@Tag("upgrade")
@Tag("long")
class SchemaUpgradeTest {
    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(2).withKafka().withRegistry();

    private final Operator operator = new Operator(brokers);

    @Test
    void schemasWaitForTheMetadataVersion(@TempDir Path directory) throws IOException {
        Release release = lastWithoutSchemas();
        brokers.ids().forEach(id -> brokers.use(id, release));
        brokers.start(directory);
        operator.sees("cluster describe", "metadata version " + release.metadataVersion());
        operator.runs("topic create __schemas -p 1 -r 2");
        RegistryCalls upgraded = RegistryCalls.of(brokers, 2);

        replace(2);

        assertThat(upgraded.read("/subjects").body()).isEqualTo("[]");
        assertThat(upgraded.register("s", labelled(1)).body()).contains("42205", "lograft metadata upgrade");
        assertThat(operator.tries("mirror create old --from " + brokers.kafkaAddress(1) + " --schema-registry "
                                + upgraded.url() + " -b " + brokers.address(2))
                        .err())
                .contains("schemas need metadata version 6");

        replace(1);
        operator.sees("metadata upgrade", "the metadata version is " + MetadataVersion.LATEST);

        assertThat(upgraded.register("s", labelled(1)).body()).contains("a user's topic is named '__schemas'");
        operator.runs("topic delete __schemas");
        int id = upgraded.register("s", labelled(1)).id();
        assertThat(RegistryCalls.of(brokers, 1).read("/schemas/ids/" + id).schema())
                .isEqualTo(labelled(1));
    }

    private static Release lastWithoutSchemas() {
        for (Release release : Release.all()) {
            if (release.metadataVersion() == Feature.SCHEMAS.version() - 1) {
                return release;
            }
        }
        throw new AssertionError("no release has the metadata version before that of schemas");
    }

    private void replace(int id) {
        brokers.stop(List.of(id));
        brokers.useTodays(id);
        brokers.restart(List.of(id));
    }
}
