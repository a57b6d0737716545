package io.lograft.broker.schema.service;

import io.lograft.broker.schema.registry.CachingSchemaParser;
import io.lograft.broker.schema.registry.SchemaRegistryErrorCode;
import io.lograft.model.FutureErrors;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Runs schema parsing and compatibility checks on a small dedicated thread pool with a timeout, so that they delay no
 * other request. Thread-safe.
 */
public record SchemaTaskExecutor(CachingSchemaParser parsed, Executor threads) {
    private static final long WORK_MS_MAX = 5_000;

    /** Runs a task and waits for it. After the timeout, the task is cancelled or interrupted. */
    <T> T run(Function<CachingSchemaParser, T> work) {
        FutureTask<T> task = new FutureTask<>(() -> work.apply(parsed));
        threads.execute(() -> {
            task.run();
            // The interrupt of this work must not end the thread's next one.
            Thread.interrupted();
        });
        try {
            return task.get(WORK_MS_MAX, TimeUnit.MILLISECONDS);
        } catch (TimeoutException late) {
            throw SchemaRegistryErrorCode.TIMEOUT.because("the schema was not checked within " + WORK_MS_MAX + " ms");
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw SchemaRegistryErrorCode.TIMEOUT.because("the broker is stopping");
        } catch (ExecutionException failed) {
            throw FutureErrors.unchecked(failed);
        } finally {
            task.cancel(true);
        }
    }
}
