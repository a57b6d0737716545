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
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Runs the examples again, with their groups' old commits, on topics that have a past. Some answers are wrong only above
 * leader epoch 0 or log start 0. A client must read the few records that it writes. It ends by itself, because a member that
 * was killed would hold up its group in the next run.
 */
record LaterRuns(List<ExampleClient> clients, Lograft cluster, String kafkaAddress, Path directory) {
    private static final int RECORDS = 100;
    private static final int ATTEMPTS_MAX = 3;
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

    /** What a client has read of the records that came after {@code endsBefore}, in all its attempts. */
    private static final class Progress {
        final ExampleClient client;
        final Map<Integer, Long> endsBefore;
        final Map<Object, String> newRecords = new HashMap<>();
        int attempts;
        String errors = "";

        Progress(ExampleClient client, Map<Integer, Long> endsBefore) {
            this.client = client;
            this.endsBefore = endsBefore;
        }

        void add(ExampleProcess ended) {
            attempts++;
            errors += ended.errors();
            ended.read().forEach((place, value) -> {
                if (place.offset() >= endsBefore.get(place.partition())) {
                    newRecords.put(place, value);
                }
            });
        }

        boolean hasReadAll() {
            return attempts > 0 && newRecords.size() >= attempts * RECORDS;
        }
    }

    /**
     * An example ends after ten seconds without records, which may pass while the others start. It then runs again, and
     * must also read what it wrote before.
     */
    private void run(String name) throws IOException {
        List<Progress> all = clients.stream()
                .map(client -> new Progress(client, CommittedEnds.of(cluster, client.name())))
                .toList();
        for (int attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
            runTogether(
                    name + "-" + attempt,
                    all.stream().filter(one -> !one.hasReadAll()).toList());
        }
        for (Progress one : all) {
            assertThat(one.newRecords)
                    .as("%s, %s; it said%n%s", one.client, name, one.errors)
                    .hasSizeGreaterThanOrEqualTo(one.attempts * RECORDS);
            assertThat(Set.copyOf(one.newRecords.values())).hasSize(RECORDS);
        }
    }

    private void runTogether(String name, List<Progress> due) throws IOException {
        Map<Progress, ExampleProcess> running = new LinkedHashMap<>();
        try {
            for (Progress one : due) {
                Path files = directory.resolve(one.client.name() + "-" + name);
                running.put(one, ExampleProcess.start(one.client, RECORDS, kafkaAddress, files));
            }
            Eventually.holds(
                    RUN_MAX,
                    () -> name + ": these have ended: "
                            + due.stream()
                                    .filter(one -> running.get(one).process().isAlive())
                                    .map(one -> one.client)
                                    .toList(),
                    () -> running.values().stream()
                            .noneMatch(example -> example.process().isAlive()));
            running.forEach(Progress::add);
        } finally {
            running.values().forEach(ExampleProcess::close);
        }
    }
}
