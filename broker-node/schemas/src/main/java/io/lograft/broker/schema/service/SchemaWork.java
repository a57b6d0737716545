package io.lograft.broker.schema.service;

import io.lograft.broker.schema.registry.ParsedSchemas;
import io.lograft.broker.schema.registry.RegistryFault;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Runs what parses or compares schemas on a few threads of its own, so that it holds up no other request. Safe for use
 * by several threads.
 */
public record SchemaWork(ParsedSchemas parsed, Executor threads) {
    private static final long WORK_MS_MAX = 5_000;

    /** Blocks. Work whose caller has given up is not begun. */
    <T> T run(Function<ParsedSchemas, T> work) {
        try {
            return CompletableFuture.supplyAsync(() -> work.apply(parsed), threads)
                    .orTimeout(WORK_MS_MAX, TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof TimeoutException) {
                throw RegistryFault.TIMEOUT.because("the schema was not checked within " + WORK_MS_MAX + " ms");
            }
            throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
        }
    }
}
