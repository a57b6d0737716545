package io.lograft.it.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Operator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** One pipeline applies the same files to a cluster and to its standby, and a failover finds all in place or names it. */
@Tag("kafka")
@Tag("long")
class StandbyFilesTest {
    private static final String ORDERS = """
            topics:
              - {name: orders, config: {min.insync.replicas: 1, retention.ms: 3d}}
            """;

    private static final String MORE = """
            topics:
              - {name: orders, partitions: 2, config: {min.insync.replicas: 1, retention.ms: 4d}}
              - {name: jobs, config: {flush.mode: commit}}
            queues:
              - {name: mailer, topics: [jobs]}
            subjects:
              - {name: jobs-value, versions: [{schema: '"string"'}]}
            """;

    @RegisterExtension
    final ClusterProcesses eastBroker = new ClusterProcesses(1).withKafka().withRegistry();

    @RegisterExtension
    final ClusterProcesses westBroker = new ClusterProcesses(1).withRegistry();

    private final Operator east = new Operator(eastBroker);
    private final Operator west = new Operator(westBroker);

    @TempDir
    Path directory;

    @Test
    void theSameFilesWorkAtBothAndATopicThatIsNotCopiedIsAFault() throws Exception {
        String[] settings = {
            "offsets.topic.num.partitions=1",
            "share.coordinator.state.topic.num.partitions=1",
            "mirror.topics.interval.ms=5000"
        };
        eastBroker.start(directory.resolve("east"), settings);
        westBroker.start(directory.resolve("west"), settings);
        west.runs("topic create taken");
        apply(east, ORDERS);
        west.runs("mirror create east --from " + eastBroker.kafkaBootstrap() + " --schema-registry http://"
                + eastBroker.registryAddress(1));
        assertThat(apply(west, ORDERS)).contains("applied 1 step");

        west.runs("mirror pause east");
        apply(east, MORE);
        assertThat(west.tries("apply --dry-run " + directory.resolve("cluster.yaml"))
                        .out())
                .contains("create topic jobs\" is left to a mirror", "retention.ms, partitions");
        west.runs("mirror resume east");
        apply(west, MORE);
        east.pipes("job\n", "produce jobs");
        west.sees("queue describe mailer", "jobs +0 +0 +1 ");
        assertThat(west.runs("topic describe jobs")).contains("flush.mode=commit");
        assertThat(apply(west, MORE)).isEqualTo("nothing to change\n");
        west.sees("mirror check east", "nothing would be lost or locked out");

        east.runs("topic create taken");
        west.sees("cluster health", "topic taken by mirror east has failed");
        assertThat(west.tries("mirror check east").status()).isEqualTo(3);
        assertThat(west.tries("mirror verify east").out())
                .containsPattern("jobs +0 +1 +0 +same")
                .contains("topic taken is not copied");

        eastBroker.kill(eastBroker.ids());
        assertThat(west.runs("mirror failover east"))
                .contains("the source could not be compared", "topic taken is not copied");
        assertThat(west.runs("queue work mailer --until-empty -- cat")).contains("job");
        assertThat(apply(west, MORE)).endsWith("nothing to change\n");
    }

    private String apply(Operator cluster, String text) throws IOException {
        return cluster.runs("apply " + Files.writeString(directory.resolve("cluster.yaml"), text));
    }
}
