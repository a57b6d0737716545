package io.lograft.client.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.core.ServerAddress;
import io.lograft.client.fake.FakeCluster;
import io.lograft.client.fake.FakeGroupAdmin;
import io.lograft.client.transport.ClientChannelSecurity;
import io.lograft.client.transport.ListOffsetsClient;
import io.lograft.client.transport.Session;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The requests that the calls for descriptions of groups share. */
class SharedGroupCallsTest {
    private static final long TIMEOUT_MS = 15_000;
    private static final TopicPartition FILLED = new TopicPartition("orders", 0);
    private static final TopicPartition EMPTY = new TopicPartition("orders", 1);

    private final FakeGroupAdmin fake = new FakeGroupAdmin();
    private final FakeCluster brokers = fake.cluster(1);
    private final Session session = new Session(
            ServerAddress.parseList(brokers.bootstrap()),
            TIMEOUT_MS,
            new ClientChannelSecurity(Optional.empty(), Map.of(), Optional.empty()));

    @BeforeEach
    void connect() {
        brokers.createTopic("orders", 2);
        brokers.appendAbortedTransaction(FILLED);
        session.awaitTopic("orders", TIMEOUT_MS, TIMEOUT_MS).join();
    }

    @AfterEach
    void stop() {
        session.close();
        brokers.close();
    }

    @Test
    void aDescriptionLooksForTheCoordinatorOnce() {
        fake.group("billing", "consumer", 1);
        Groups groups = new Groups(session, Duration.ofMillis(TIMEOUT_MS));

        inOneTurn(() -> groups.describeAsync("billing")).join();

        assertThat(fake.findings()).isOne();
    }

    @Test
    void concurrentLookUpsShareOneRequestAndGetTheirOwnOffsets() {
        ListOffsetsClient.Spec end = new ListOffsetsClient.Latest(Isolation.UNCOMMITTED);
        List<Map<TopicPartition, ListOffsetsClient.Spec>> queries = List.of(
                Map.of(EMPTY, end), Map.of(FILLED, end, EMPTY, end), Map.of(FILLED, new ListOffsetsClient.Earliest()));

        List<CompletableFuture<ListOffsetsClient.Results>> calls = inOneTurn(() -> queries.stream()
                .map(specs -> session.offsets().lookUpEach(specs, TIMEOUT_MS))
                .toList());

        assertThat(calls.get(0).join().found().get(EMPTY).offset()).isZero();
        assertThat(calls.get(1).join().found().get(FILLED).offset()).isPositive();
        assertThat(calls.get(1).join().found().get(EMPTY).offset()).isZero();
        assertThat(calls.get(2).join().found().get(FILLED).offset()).isZero();
        assertThat(brokers.listOffsetsRequests).hasValue(1);
    }

    /** Begins calls on the client's loop, so that none is answered before all have begun. */
    private <T> T inOneTurn(Supplier<T> calls) {
        return CompletableFuture.supplyAsync(calls, session.loop()::execute).join();
    }
}
