package io.lograft.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.LiveSegments;
import io.lograft.it.fixtures.SharedCluster;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import io.lograft.record.Compression;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Topics of every codec, written with every codec: what is on disk has the topic's, what is read is what was written. */
@Tag("storage")
class CodecTopicsTest {
    private static final int RECORDS = 300;

    @RegisterExtension
    final SharedCluster shared = new SharedCluster(1);

    @ParameterizedTest
    @ValueSource(strings = {"uncompressed", "gzip", "snappy", "lz4", "zstd"})
    void aTopicsCodecIsOnDiskWhateverProducersSend(String type) throws IOException {
        String label = type.equals("uncompressed") ? "none" : type;

        assertThat(codecsOnDisk(writeAndRead(type)))
                .containsExactly(Compression.forLabel(label).orElseThrow().bits());
    }

    @Test
    void aTopicWithoutACodecKeepsThoseOfItsProducers() throws IOException {
        assertThat(codecsOnDisk(writeAndRead("producer"))).containsExactly(0, 1, 2, 3, 4);
    }

    @Test
    void anUnknownCodecIsRefused() {
        NewTopic topic = NewTopic.of("as-brotli").withConfig("compression.type", "brotli");
        try (Lograft cluster = Lograft.connect(shared.bootstrap())) {
            assertThatThrownBy(() -> cluster.admin().createTopic(topic))
                    .isInstanceOfSatisfying(
                            LograftException.class,
                            refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.INVALID_CONFIG));
        }
    }

    /** Fills a new topic of this compression type, checks that it reads back, and returns its name. */
    private String writeAndRead(String type) {
        String topic = "as-" + type;
        try (Lograft cluster = Lograft.connect(shared.bootstrap())) {
            cluster.admin()
                    .createTopic(NewTopic.of(topic)
                            .withPartitions(1)
                            .withConfig("compression.type", type)
                            .withConfig("compression.gzip.level", "1"));
            List<String> written = writeWithEveryCodec(cluster, topic);
            assertThat(read(cluster, topic, written.size())).isEqualTo(written);
        }
        return topic;
    }

    /** Compressed and plain batches of one stream and partition: the order is that of the sends. */
    private static List<String> writeWithEveryCodec(Lograft cluster, String topic) {
        List<String> written = new ArrayList<>();
        for (Compression codec : Compression.values()) {
            ProducerOptions options = ProducerOptions.builder()
                    .compression(codec)
                    .batchBytes(2_000)
                    .build();
            try (Producer producer = cluster.producer(options)) {
                for (int i = 0; i < RECORDS; i++) {
                    String value = codec.label() + " " + i + " of a text that repeats itself".repeat(3);
                    producer.send(ProducerRecord.of(topic, "key", value));
                    written.add(value);
                }
                producer.flush();
                assertThat(producer.stats().acknowledged()).isEqualTo(RECORDS);
            }
        }
        return written;
    }

    private static List<String> read(Lograft cluster, String topic, int count) {
        List<String> read = new ArrayList<>();
        try (Consumer consumer = cluster.consumer()) {
            consumer.assign(new TopicPartition(topic, 0));
            long endNs = System.nanoTime() + Duration.ofSeconds(30).toNanos();
            while (read.size() < count && System.nanoTime() < endNs) {
                for (ConsumerRecord record : consumer.poll(Duration.ofSeconds(1))) {
                    read.add(record.valueText());
                }
            }
        }
        return read;
    }

    private Set<Integer> codecsOnDisk(String topic) throws IOException {
        Set<Integer> codecs = new TreeSet<>();
        try (Stream<Path> files = Files.walk(shared.brokers().logDirectory(1))) {
            for (Path file : files.filter(f ->
                            f.toString().contains(topic + "-0") && f.toString().endsWith(".log"))
                    .toList()) {
                LiveSegments.headers(file).forEach(header -> codecs.add(header.codecBits()));
            }
        }
        return codecs;
    }
}
