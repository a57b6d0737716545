package io.lograft.broker.remote.format;

import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.model.EpochStart;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Encodes and decodes the manifests that list a partition's objects in remote storage, and the pages into which such a
 * list is split. An object key passed to a method is used only in error messages. Stateless.
 */
public final class RemoteManifestCodec {
    private RemoteManifestCodec() {}

    public static byte[] encode(RemoteManifest manifest) {
        return RemoteFileEnvelope.MANIFEST.seal(out -> {
            RemoteFileEnvelope.writePartition(out, manifest.id());
            out.writeLong(manifest.generation());
            writeTopic(out, manifest.topic());
            writeExtent(out, manifest.extent());
            out.writeLong(manifest.tombstonesNeededFrom());
            writeEntries(out, manifest.entries());
            if (!manifest.held().isEmpty()) {
                writeHeld(out, manifest.held());
            }
        });
    }

    public static RemoteManifest decode(String key, byte[] bytes) throws ObjectStoreException {
        return RemoteFileEnvelope.MANIFEST.open(
                key,
                bytes,
                in -> new RemoteManifest(
                        RemoteFileEnvelope.readPartition(in),
                        in.readLong(),
                        readTopic(in),
                        readExtent(in),
                        in.readLong(),
                        readEntries(in),
                        in.available() > 0 ? readHeld(in) : HeldObjects.NONE));
    }

    public static byte[] encodePage(List<RemoteObject> objects) {
        return RemoteFileEnvelope.PAGE.seal(out -> writeEntries(out, objects));
    }

    public static List<RemoteObject> decodePage(String key, byte[] bytes) throws ObjectStoreException {
        return RemoteFileEnvelope.PAGE.open(key, bytes, RemoteManifestCodec::readEntries);
    }

    private static void writeTopic(DataOutputStream out, RemoteManifest.Topic topic) throws IOException {
        RemoteFileEnvelope.writeText(out, topic.name());
        out.writeInt(topic.partitionCount());
        out.writeInt(topic.replicationFactor());
        out.writeInt(topic.settings().size());
        for (Map.Entry<String, String> setting : topic.settings().entrySet()) {
            RemoteFileEnvelope.writeText(out, setting.getKey());
            RemoteFileEnvelope.writeText(out, setting.getValue());
        }
    }

    private static RemoteManifest.Topic readTopic(DataInputStream in) throws IOException {
        String name = RemoteFileEnvelope.readText(in);
        int partitionCount = in.readInt();
        int replicationFactor = in.readInt();
        SortedMap<String, String> settings = new TreeMap<>();
        for (int count = in.readInt(); count > 0; count--) {
            settings.put(RemoteFileEnvelope.readText(in), RemoteFileEnvelope.readText(in));
        }
        return new RemoteManifest.Topic(name, partitionCount, replicationFactor, settings);
    }

    private static void writeExtent(DataOutputStream out, RemoteExtent extent) throws IOException {
        out.writeBoolean(extent.isBackup());
        out.writeLong(extent.startOffset());
        out.writeLong(extent.endOffset());
        out.writeLong(extent.sizeBytes());
        out.writeLong(extent.maxTimestampMs());
        out.writeLong(extent.uploadedMs());
        out.writeInt(extent.epochs().size());
        for (EpochStart epoch : extent.epochs()) {
            out.writeInt(epoch.epoch());
            out.writeLong(epoch.startOffset());
        }
    }

    private static RemoteExtent readExtent(DataInputStream in) throws IOException {
        return new RemoteExtent(
                in.readBoolean(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                RemoteFileEnvelope.readList(in, epoch -> new EpochStart(epoch.readInt(), epoch.readLong())));
    }

    private static void writeHeld(DataOutputStream whole, HeldObjects held) throws IOException {
        RemoteFileEnvelope.writeList(whole, held.marks(), (mark, out) -> {
            out.writeLong(mark.offset());
            out.writeLong(mark.timeMs());
        });
        writeEntries(whole, held.entries());
    }

    private static HeldObjects readHeld(DataInputStream in) throws IOException {
        return new HeldObjects(
                RemoteFileEnvelope.readList(in, mark -> new HeldObjects.Mark(mark.readLong(), mark.readLong())),
                readEntries(in));
    }

    private static void writeEntries(DataOutputStream out, List<RemoteObject> entries) throws IOException {
        out.writeInt(entries.size());
        for (RemoteObject entry : entries) {
            RemoteFileEnvelope.writeText(out, entry.key());
            out.writeLong(entry.baseOffset());
            out.writeLong(entry.nextOffset());
            out.writeLong(entry.sizeBytes());
            out.writeInt(entry.indexBytes());
            out.writeInt(entry.producerBytes());
            out.writeLong(entry.maxTimestampMs());
            out.writeLong(entry.uploadedMs());
        }
    }

    private static List<RemoteObject> readEntries(DataInputStream in) throws IOException {
        return RemoteFileEnvelope.readList(
                in,
                entry -> new RemoteObject(
                        RemoteFileEnvelope.readText(entry),
                        entry.readLong(),
                        entry.readLong(),
                        entry.readLong(),
                        entry.readInt(),
                        entry.readInt(),
                        entry.readLong(),
                        entry.readLong()));
    }
}
