package io.lograft.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.ConfigLoader;
import io.lograft.broker.app.config.LoadedBrokerConfig;
import io.lograft.broker.app.disk.BrokerDirectoryLayout;
import io.lograft.client.Consumer;
import io.lograft.client.Lograft;
import io.lograft.client.LograftOptions;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.testing.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The core is a whole broker. This module's class path has no option, so the test cannot use one by mistake. */
@Tag("slow")
final class BrokerWithoutOptionsTest {
    @TempDir
    Path directory;

    @Test
    @Timeout(120)
    void itStoresRecordsAndRefusesThoseThatItCannotValidate() throws IOException, ConfigException {
        String grpc = "127.0.0.1:" + FreePorts.one();
        LoadedBrokerConfig config = configure(grpc);
        List<Throwable> fatal = new CopyOnWriteArrayList<>();

        try (var _ = BrokerNode.start(config, List.of(), fatal::add);
                Lograft cluster = Lograft.connect(LograftOptions.of(grpc).withRequestTimeout(Duration.ofSeconds(60)));
                Producer producer = cluster.producer();
                Consumer consumer = cluster.consumer()) {
            cluster.admin().createTopic(NewTopic.of("plain").withPartitions(1));
            cluster.admin().createTopic(NewTopic.of("checked").withConfig("value.schema.validation", "id"));

            producer.send(ProducerRecord.of("plain", "hello")).join();
            consumer.assign(consumer.partitionsOf("plain"));
            consumer.seekToBeginning();

            assertThat(consumer.poll(Duration.ofSeconds(60)))
                    .map(record -> new String(record.value(), StandardCharsets.UTF_8))
                    .containsExactly("hello");
            assertThatThrownBy(producer.send(ProducerRecord.of("checked", "hello"))::join)
                    .hasMessageContaining("this broker has no schema registry");
        }
        assertThat(fatal).isEmpty();
    }

    @Test
    void itDoesNotStartWithAStoreThatItCannotUse() throws IOException, ConfigException {
        LoadedBrokerConfig config =
                configure("127.0.0.1:" + FreePorts.one(), "remote.storage.url=file://" + directory.resolve("store"));
        List<Throwable> fatal = new CopyOnWriteArrayList<>();

        assertThatThrownBy(() -> BrokerNode.start(config, List.of(), fatal::add))
                .hasMessageContaining("this broker has no option for remote storage");
        assertThat(fatal).isEmpty();
    }

    private LoadedBrokerConfig configure(String grpc, String... more) throws IOException, ConfigException {
        List<String> settings = new ArrayList<>(List.of(more));
        settings.add("listeners=grpc://" + grpc + ",raft://127.0.0.1:" + FreePorts.one() + ",http://127.0.0.1:"
                + FreePorts.one());
        settings.add("log.dirs=" + directory.resolve("log"));
        settings.add("metadata.dir=" + directory.resolve("metadata"));
        LoadedBrokerConfig config = ConfigLoader.read(Optional.empty(), Map.of(), settings);
        new BrokerDirectoryLayout(config.config()).prepare();
        return config;
    }
}
