package io.lograft.broker.schema.service;

import io.lograft.broker.schema.registry.ParsedSchemas;
import io.lograft.broker.schema.registry.RegistryFault;
import io.lograft.model.FutureErrors;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Runs what parses or compares schemas on a few threads of its own, so that it holds up no other request. Safe for use
 * by several threads.
 */
public record SchemaWork(ParsedSchemas parsed, Executor threads) {
    private static final long WORK_MS_MAX = 5_000;

    /** Blocks. Work whose caller has given up is not begun, or is interrupted. */
    <T> T run(Function<ParsedSchemas, T> work) {
        FutureTask<T> task = new FutureTask<>(() -> work.apply(parsed));
        threads.execute(() -> {
            task.run();
            // The interrupt of this work must not end the thread's next one.
            Thread.interrupted();
        });
        try {
            return task.get(WORK_MS_MAX, TimeUnit.MILLISECONDS);
        } catch (TimeoutException late) {
            throw RegistryFault.TIMEOUT.because("the schema was not checked within " + WORK_MS_MAX + " ms");
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw RegistryFault.TIMEOUT.because("the broker is stopping");
        } catch (ExecutionException failed) {
            throw FutureErrors.unchecked(failed);
        } finally {
            task.cancel(true);
        }
    }
}
