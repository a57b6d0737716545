package io.lograft.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.CommittedEnds;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.ReplicatedTopics;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Runs the examples again, with their groups' old commits, on topics that have a past. Some answers are wrong only above
 * leader epoch 0 or log start 0. A client must read the few records that it writes. It ends by itself, because a member that
 * was killed would hold up its group in the next run.
 */
record LaterRuns(List<ExampleClient> clients, Lograft cluster, String kafkaAddress, Path directory) {
    private static final int RECORDS = 100;
    private static final Duration RUN_MAX = Duration.ofMinutes(2);

    /** Every partition has had another leader since the groups' commits. */
    void afterRestart() throws IOException {
        run("restarted");
    }

    /** The groups' commits are below the log start. */
    void afterDeletionOfRecords() throws IOException {
        Map<TopicPartition, Long> before = new HashMap<>();
        try (Producer producer = cluster.producer()) {
            for (ExampleClient client : clients) {
                CommittedEnds.of(cluster, client.name()).forEach((partition, end) -> {
                    producer.send(ProducerRecord.of(client.name(), "never read").withPartition(partition))
                            .join();
                    before.put(new TopicPartition(client.name(), partition), end + 1);
                });
            }
        }
        assertThat(cluster.admin().deleteRecords(before)).isEqualTo(before);
        run("deleted-records");
    }

    /** Offsets and epochs begin at 0 again. */
    void afterRecreation() throws IOException {
        for (ExampleClient client : clients) {
            cluster.admin().deleteTopic(client.name());
            ReplicatedTopics.create(
                    cluster.admin(),
                    NewTopic.of(client.name()).withPartitions(6).withReplication(3));
        }
        run("recreated");
    }

    private record Run(ExampleClient client, Map<Integer, Long> endsBefore, ExampleProcess example) {
        Set<String> newValuesRead() {
            return example.read().entrySet().stream()
                    .filter(record -> record.getKey().offset()
                            >= endsBefore.get(record.getKey().partition()))
                    .map(Map.Entry::getValue)
                    .collect(Collectors.toSet());
        }

        boolean isOver() {
            return !example.process().isAlive();
        }
    }

    private void run(String name) throws IOException {
        List<Run> runs = new ArrayList<>();
        try {
            for (ExampleClient client : clients) {
                Map<Integer, Long> ends = CommittedEnds.of(cluster, client.name());
                Path files = directory.resolve(client.name() + "-" + name);
                runs.add(new Run(client, ends, ExampleProcess.start(client, RECORDS, kafkaAddress, files)));
            }
            Eventually.holds(
                    RUN_MAX,
                    () -> name + ": these have ended: "
                            + runs.stream()
                                    .filter(run -> !run.isOver())
                                    .map(Run::client)
                                    .toList(),
                    () -> runs.stream().allMatch(Run::isOver));
            for (Run run : runs) {
                assertThat(run.newValuesRead())
                        .as(
                                "%s, %s; it said%n%s",
                                run.client(), name, run.example().errors())
                        .hasSize(RECORDS);
            }
        } finally {
            runs.forEach(run -> run.example().close());
        }
    }
}
