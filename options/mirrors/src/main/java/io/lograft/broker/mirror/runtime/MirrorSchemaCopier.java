package io.lograft.broker.mirror.runtime;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.metadata.command.Mirror;
import io.lograft.record.RecordBatch;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Copies schemas from the schema registry of a mirror's source cluster, if the mirror has a
 * {@link Mirror.Source#registryUrl}. The returned futures complete in limited time, on any thread, or fail with a
 * {@link RequestFailedException}. Safe for use by several threads.
 */
public interface MirrorSchemaCopier {
    /** Checks that the source's registry responds, without copying anything. */
    CompletableFuture<Void> check();

    /** Copies all schemas, and returns notes on what was left out. */
    CompletableFuture<List<String>> copyAll();

    /** Completes once this cluster has the schemas that these records use. It only reads the batches. */
    CompletableFuture<Void> copyFor(String topic, List<RecordBatch> batches);

    /** Lets the ids of new schemas here jump past those that the source may have given. It does not ask the source. */
    CompletableFuture<Void> skipIds(int jumpCount);
}
