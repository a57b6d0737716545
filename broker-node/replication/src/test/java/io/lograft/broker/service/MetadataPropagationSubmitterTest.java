package io.lograft.broker.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.model.BrokerId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class MetadataPropagationSubmitterTest {
    private final FuzzedMetadata metadata = new FuzzedMetadata();
    private final Map<BrokerId, Long> asked = new HashMap<>();
    private final CompletableFuture<Void> caughtUp = new CompletableFuture<>();
    private final MetadataPropagationSubmitter submitter = new MetadataPropagationSubmitter(
            (command, timeoutMs) -> metadata.submit(command),
            3_600_000,
            FuzzedBroker.SELF,
            metadata::image,
            (broker, index, timeoutMs) -> {
                asked.put(broker, index);
                return caughtUp;
            });

    @Test
    void aChangeIsAnsweredWhenTheOtherBrokersHaveIt() {
        CompletableFuture<MetadataCommandReply> reply = submitter.submit(create("orders"));
        assertThat(asked).isEqualTo(Map.of(FuzzedBroker.OTHER, metadata.image().index()));
        assertThat(reply).isNotDone();

        caughtUp.complete(null);

        assertThat(reply).isCompletedWithValueMatching(MetadataCommandReply::isOk);
    }

    @Test
    void aBrokerThatDoesNotAnswerFailsNoChange() {
        caughtUp.completeExceptionally(new TimeoutException());
        assertThat(submitter.submit(create("orders"))).isCompletedWithValueMatching(MetadataCommandReply::isOk);
    }

    @Test
    void neitherARefusalNorAFencedBrokerIsWaitedFor() {
        assertThat(submitter.submit(create("no name"))).isCompletedWithValueMatching(reply -> !reply.isOk());
        metadata.submit(new MetadataCommand.FenceBrokers(
                List.of(metadata.image().brokers().get(FuzzedBroker.OTHER).ref())));
        assertThat(submitter.submit(create("orders"))).isCompletedWithValueMatching(MetadataCommandReply::isOk);
        assertThat(asked).isEmpty();
    }

    private static MetadataCommand create(String name) {
        return new MetadataCommand.CreateTopic(
                FuzzedBroker.TOPIC, name, 1, 1, new TreeMap<>(), TopicDefaults.STANDARD, 0, false, false, false);
    }
}
