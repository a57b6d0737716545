package io.lograft.it.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.Consumer;
import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TopicDescription;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Prometheus;
import io.lograft.it.load.UnservedClientCheck;
import io.lograft.model.Problem;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Clients that are not served although the metadata show nothing wrong, as each view of the findings shows them. */
@Tag("operations")
@Tag("long")
class FindingsTest {
    private static final TopicPartition EVENTS = new TopicPartition("events", 0);
    private static final Duration POLL = Duration.ofMillis(200);

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(1).withRest();

    private final Operator operator = new Operator(brokers);

    @TempDir
    Path directory;

    @Test
    void aMissingObjectIsNamedEverywhereUntilItIsReadAgain() throws Exception {
        Path bucket = Files.createDirectories(directory.resolve("bucket"));
        brokers.start(
                directory,
                "remote.storage.url=file://" + bucket,
                "log.segment.bytes=1024",
                "log.retention.check.interval.ms=200",
                "offsets.topic.num.partitions=1");
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                Consumer reader = cluster.consumer();
                HttpClient http = HttpClient.newHttpClient()) {
            Path object = writeUntilOnlyTheBucketHasTheStart(cluster, bucket);
            operator.runs("group reset-offsets audit --topic events --to-earliest");
            UnservedClientCheck check = new UnservedClientCheck(
                    cluster, "events", () -> List.of(new UnservedClientCheck.Wait(0, "the first read")));
            check.tick(0);
            assertThatThrownBy(() -> check.tick(TimeUnit.SECONDS.toNanos(30)))
                    .as("the check of the loads notices a wait in a healthy cluster")
                    .hasMessageContaining("no finding names that partition");

            Path saved = Files.move(object, directory.resolve("saved"));
            reader.assign(EVENTS);
            reader.seek(EVENTS, 0);
            Eventually.holds(Operator.WAIT, "the events have the finding", () -> {
                assertThat(reader.poll(POLL)).isEmpty();
                makeMistakes(http);
                return operator.runs("cluster events").contains("problem: reads at offset 0 need an object");
            });

            check.tick(TimeUnit.SECONDS.toNanos(60));
            String sentence = "reads at offset 0 need an object that remote storage has lost at broker 1";
            assertThat(operator.tries("cluster health").err())
                    .contains(
                            "NOT_HEALTHY: " + sentence + " (events-0) for ",
                            object.getFileName().toString());
            assertThat(operator.tries("cluster health -o json").out()).contains("\"kind\":\"REMOTE_OBJECT_LOST\"");
            assertThat(operator.runs("partition explain events:0")).contains(sentence);
            assertThat(operator.runs("group explain audit --seconds 0")).contains("reads events-0", sentence);
            assertThat(operator.runs("topic describe events")).contains("remote-object-lost", sentence);
            assertThat(get("/metrics")).contains("lograft_findings{kind=\"remote_object_lost\"} 1");
            assertThat(cluster.admin().operations().problems()).containsOnlyKeys(Problem.REMOTE_OBJECT_LOST);
            assertThat(cluster.admin().operations().health().observations())
                    .as("the other client's mistakes count for nothing")
                    .noneMatch(one -> one.kind() == Problem.REQUESTS_FAILING);

            Files.move(saved, object);
            Eventually.holds(
                    Operator.WAIT,
                    "the reader continues",
                    () -> !reader.poll(POLL).isEmpty());
            assertThat(operator.runs("cluster health")).startsWith("healthy");
            operator.sees("cluster events", "resolved: " + sentence);
        }
    }

    /** Returns the partition's first object. */
    private Path writeUntilOnlyTheBucketHasTheStart(Lograft cluster, Path bucket) throws IOException {
        operator.runs("topic create events -c remote.storage.enable=true -c local.retention.bytes=1"
                + " -c remote.upload.interval.ms=1000");
        try (Producer producer = cluster.producer()) {
            Eventually.holds(Operator.WAIT, "the first record is only in the bucket", () -> {
                producer.send(ProducerRecord.of("events", new byte[600])).join();
                return cluster.admin()
                        .describeTopic("events")
                        .partitions()
                        .getFirst()
                        .log()
                        .flatMap(TopicDescription.Log::remote)
                        .filter(remote -> remote.localStart() > 0)
                        .isPresent();
            });
        }
        try (Stream<Path> files = Files.walk(bucket)) {
            return files.filter(file -> file.toString().matches(".*/0/0{20}-.*\\.log"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private void makeMistakes(HttpClient http) throws Exception {
        for (String path :
                List.of("events/partitions/0/records?offset=999999", "events/partitions/7/records?offset=0")) {
            URI address = URI.create("http://" + brokers.restAddress(1) + "/topics/" + path);
            assertThat(http.send(HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .isBetween(400, 499);
        }
    }

    private String get(String path) throws IOException {
        return Prometheus.get("http://" + brokers.httpAddress(1) + path);
    }
}
