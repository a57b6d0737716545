package io.lograft.broker.schema.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.parser.SchemaParser;
import io.lograft.broker.schema.registry.CachingSchemaParser;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class SchemaTaskExecutorTest {
    @Test
    void workStopsWhenItsCallerGivesUpAndLeavesItsThreadUsable() {
        CompletableFuture<Boolean> staysInterrupted = new CompletableFuture<>();
        SchemaTaskExecutor work = new SchemaTaskExecutor(
                new CachingSchemaParser(),
                task -> Thread.ofPlatform().daemon().start(() -> {
                    task.run();
                    staysInterrupted.complete(Thread.interrupted());
                }));
        Thread caller = Thread.currentThread();

        assertThatThrownBy(() -> work.run(parsed -> {
                    caller.interrupt();
                    return parseForEver();
                }))
                .isInstanceOf(SchemaRegistryException.class);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(staysInterrupted).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(false);
    }

    private static Object parseForEver() {
        while (true) {
            try {
                var unused = SchemaParser.ofNew(SchemaFormat.AVRO, "\"int\"", List.of());
            } catch (InvalidSchemaException invalid) {
                throw new AssertionError(invalid);
            }
        }
    }
}
