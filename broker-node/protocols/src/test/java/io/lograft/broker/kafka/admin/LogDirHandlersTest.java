package io.lograft.broker.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.kafka.ServedBroker;
import java.util.List;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Moves between log directories. The directory /a has partition 0, and /b is offline. */
final class LogDirHandlersTest {

    @ParameterizedTest(name = "partition {0} to {1}: {2}")
    @CsvSource({
        "0, /a, NONE",
        "0, /b, KAFKA_STORAGE_ERROR",
        "0, /c, LOG_DIR_NOT_FOUND",
        "1, /a, REPLICA_NOT_AVAILABLE",
        "9, /a, UNKNOWN_TOPIC_OR_PARTITION",
        "-1, /a, UNKNOWN_TOPIC_OR_PARTITION"
    })
    void aMoveThatIsNotBegunHasKafkasAnswer(int partition, String path, Errors expected) {
        AlterReplicaLogDir directory = new AlterReplicaLogDir().setPath(path);
        directory
                .topics()
                .add(new AlterReplicaLogDirTopic().setName(ServedBroker.TOPIC).setPartitions(List.of(partition)));
        AlterReplicaLogDirsRequestData request = new AlterReplicaLogDirsRequestData();
        request.dirs().add(directory);

        try (ServedBroker broker = new ServedBroker()) {
            var answer = (AlterReplicaLogDirsResponseData) broker.ask(ApiKeys.ALTER_REPLICA_LOG_DIRS, request);

            assertThat(Errors.forCode(
                            answer.results().getFirst().partitions().getFirst().errorCode()))
                    .isEqualTo(expected);
        }
    }
}
