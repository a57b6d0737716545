package io.lograft.broker.remote.format;

import io.lograft.broker.remote.store.ObjectStoreException;
import java.nio.ByteBuffer;

/**
 * A backup of the schema registry in remote storage.
 *
 * @param content all its records, in a form that only the registry reads
 */
public record SchemaRegistryBackupFile(int schemaCount, ByteBuffer content) {
    public static final SchemaRegistryBackupFile EMPTY = new SchemaRegistryBackupFile(0, ByteBuffer.allocate(0));

    public byte[] encode() {
        byte[] bytes = new byte[content.remaining()];
        content.duplicate().get(bytes);
        return RemoteFileEnvelope.SCHEMAS.seal(out -> {
            out.writeInt(schemaCount);
            out.write(bytes);
        });
    }

    /** Decodes a backup. The key is used only in error messages. */
    public static SchemaRegistryBackupFile decode(String key, byte[] bytes) throws ObjectStoreException {
        return RemoteFileEnvelope.SCHEMAS.open(
                key, bytes, in -> new SchemaRegistryBackupFile(in.readInt(), ByteBuffer.wrap(in.readAllBytes())));
    }
}
