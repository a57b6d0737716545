package io.lograft.broker.app.remote.wiring;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.remote.backup.BackupContext;
import io.lograft.broker.remote.backup.SchemaBackupWriter;
import io.lograft.broker.remote.format.SchemaRegistryBackupFile;
import io.lograft.broker.schema.registry.SchemaIdJump;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.schema.registry.SchemaRegistryWriteResult;
import io.lograft.broker.schema.store.SchemaRegistryRecordCodec;
import io.lograft.broker.schema.store.SchemaRegistryStore;
import io.lograft.model.ErrorCode;
import io.lograft.model.SchemaTransfer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Converts the content of the built-in schema registry into a backup for remote storage, and restores the registry from
 * such a backup.
 */
public record SchemaRegistryBackupAdapter(SchemaRegistryStore store) {
    /** Creates the task that saves the registry. Its reads block a thread of {@code reader}. */
    SchemaBackupWriter<?> writer(BackupContext context, Executor reader) {
        return series(context, store::image, () -> CompletableFuture.supplyAsync(store::current, reader));
    }

    /** Stores the saved schemas, and lets the ids jump. Blocks, and throws {@link RequestFailedException}. */
    void restore(SchemaRegistryBackupFile saved, int jumpCount, long wallMs) {
        restore(saved, jumpCount, wallMs, store::change);
    }

    /** {@code catchUp} completes once the copy has every change that was acknowledged before the call. */
    public static SchemaBackupWriter<SchemaRegistryImage> series(
            BackupContext context, Supplier<SchemaRegistryImage> copy, Supplier<CompletableFuture<?>> catchUp) {
        return new SchemaBackupWriter<>(
                context,
                () -> Optional.of(copy.get()).filter(image -> !image.equals(SchemaRegistryImage.EMPTY)),
                catchUp,
                image -> new SchemaRegistryBackupFile(
                        image.schemaCount(), ByteBuffer.wrap(SchemaRegistryRecordCodec.snapshotOf(image))));
    }

    /** {@code change} stores the decision of a rule in the registry. */
    public static void restore(
            SchemaRegistryBackupFile saved,
            int jumpCount,
            long wallMs,
            Consumer<Function<SchemaRegistryImage, SchemaRegistryWriteResult<SchemaTransfer.Outcome>>> change) {
        try {
            if (saved.content().hasRemaining()) {
                SchemaRegistryRecordCodec.partsOf(saved.content()).forEach(part -> change.accept(part::decide));
            }
            if (jumpCount > 0) {
                change.accept(
                        SchemaIdJump.after(SchemaRegistryRecordCodec.imageOf(saved.content()), jumpCount, wallMs)
                                ::decide);
            }
        } catch (SchemaRegistryException | IOException refused) {
            throw new RequestFailedException(
                    ErrorCode.RESTORE_FAILED, "the schemas are not restored: " + refused.getMessage());
        }
    }
}
