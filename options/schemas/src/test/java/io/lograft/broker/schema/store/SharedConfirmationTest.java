package io.lograft.broker.schema.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.proto.v1.AppendSchemaLogRequest;
import io.lograft.proto.v1.ReadSchemaLogRequest;
import io.lograft.proto.v1.ReadSchemaLogResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Requests that need the newest schemas, such as registrations, share the confirmation of the log's end. */
class SharedConfirmationTest {
    private final ModelSchemaLog log = new ModelSchemaLog();
    private final AtomicInteger readCount = new AtomicInteger();
    private final CompletableFuture<Void> firstReadBegan = new CompletableFuture<>();
    private final CompletableFuture<Void> mayAnswer = new CompletableFuture<>();
    private final SchemaRegistryStore store = new SchemaRegistryStore(new HeldLog(), log, log.unserved);

    @Test
    void requestsThatArriveDuringAReadShareTheNextOne() throws InterruptedException {
        Thread first = Thread.ofPlatform().start(store::current);
        firstReadBegan.join();
        List<Thread> later = Stream.generate(() -> Thread.ofPlatform().start(store::current))
                .limit(5)
                .toList();
        for (Thread request : later) {
            while (request.isAlive() && request.getState() != Thread.State.TIMED_WAITING) {
                request.join(1);
            }
        }

        mayAnswer.complete(null);
        first.join();
        for (Thread request : later) {
            request.join();
        }

        // The first read began before them, so it may lack a change that they must see.
        assertThat(readCount).hasValue(2);
    }

    /** Counts reads, and answers none until the test lets it. */
    private final class HeldLog implements SchemaLog {
        @Override
        public ReadSchemaLogResponse read(ReadSchemaLogRequest request) {
            readCount.incrementAndGet();
            firstReadBegan.complete(null);
            mayAnswer.join();
            return log.read(request);
        }

        @Override
        public void awaitTurn() {
            log.awaitTurn();
        }

        @Override
        public void append(AppendSchemaLogRequest request) {
            log.append(request);
        }

        @Override
        public int idFloor(SchemaRegistryImage registry) {
            return log.idFloor(registry);
        }

        @Override
        public void backOff(int failureCount) {
            log.backOff(failureCount);
        }
    }
}
