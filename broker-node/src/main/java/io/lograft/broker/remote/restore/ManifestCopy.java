package io.lograft.broker.remote.restore;

import static io.lograft.broker.remote.restore.RestoreException.await;

import io.lograft.broker.remote.format.Manifest;
import io.lograft.broker.remote.format.ManifestCodec;
import io.lograft.broker.remote.format.RemoteKeys;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Gives a restored partition a manifest and pages of its own, which name the source's objects. A source that still runs
 * deletes its manifest after each upload.
 */
record ManifestCopy(RestoreContext context, String source) {

    /** The pointer to the copy; empty if the source has given up its objects since the plan was made. */
    Optional<RemoteLogRecord> of(StoredLog planned) {
        BucketReader bucket = context.bucket();
        String own = RemoteKeys.ofPartition(context.image().get().clusterId(), planned.id());
        return StoredLog.among(bucket, bucket.list(RemoteKeys.ofPartition(source, planned.id())))
                .map(newest -> copy(
                        await(bucket.downloads().manifest(newest.pointer().manifestKey())),
                        new RemoteKeys(own, planned.leaderEpoch())));
    }

    private RemoteLogRecord copy(Manifest manifest, RemoteKeys keys) {
        Manifest copy = new Manifest(
                manifest.id(),
                manifest.generation(),
                manifest.topic(),
                manifest.extent(),
                manifest.tombstonesNeededFrom(),
                manifest.entries().stream()
                        .map(entry -> entry.isPage() ? copyPage(entry, keys) : entry)
                        .toList());
        return copy.pointer(put(keys, RemoteKeys.MANIFEST, copy.generation(), ManifestCodec.encode(copy)));
    }

    /** A page that is lost keeps its entry, so that its readers get an error that names it. */
    private RemoteObject copyPage(RemoteObject page, RemoteKeys keys) {
        return StoredLog.page(context.bucket(), page)
                .map(objects -> RemoteObject.page(
                        put(keys, RemoteKeys.PAGE, page.baseOffset(), ManifestCodec.encodePage(objects)), objects))
                .orElse(page);
    }

    private String put(RemoteKeys keys, String kind, long number, byte[] bytes) {
        String key = keys.key(kind, number, context.random().getAsLong());
        await(context.bucket().store().put(key, List.of(ByteBuffer.wrap(bytes))));
        return key;
    }
}
