package io.lograft.broker.remote.format;

import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The common framing of the metadata files in remote storage (manifests and their pages, indexes and backups): a magic
 * number, a version, the content, and a checksum of all three.
 */
public enum RemoteFileEnvelope {
    MANIFEST(0x4c47524d),
    PAGE(0x4c475250),
    INDEX(0x4c475249),
    OFFSETS(0x4c475247),
    SCHEMAS(0x4c475253),
    POINT(0x4c475254);

    private static final short VERSION = 1;
    private static final int OVERHEAD_BYTES = 10;
    private static final int COPY_BYTES = 16 << 10;

    public interface Writer {
        void write(DataOutputStream out) throws IOException;
    }

    public interface Element<T> {
        void write(T element, DataOutputStream out) throws IOException;
    }

    public interface Reader<T> {
        T read(DataInputStream in) throws IOException;
    }

    private final int magic;

    RemoteFileEnvelope(int magic) {
        this.magic = magic;
    }

    public byte[] seal(Writer content) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(magic);
            out.writeShort(VERSION);
            content.write(out);
            out.writeInt(crc(ByteBuffer.wrap(bytes.toByteArray())));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    /**
     * Seals a content that begins with these buffers, and does not copy them. Throws {@link InternalError} if a buffer maps
     * a file that cannot be read.
     */
    public List<ByteBuffer> seal(List<ByteBuffer> first, Writer rest) throws IOException {
        ByteArrayOutputStream last = new ByteArrayOutputStream();
        rest.write(new DataOutputStream(last));
        List<ByteBuffer> parts = new ArrayList<>();
        parts.add(ByteBuffer.allocate(Integer.BYTES + Short.BYTES)
                .putInt(magic)
                .putShort(VERSION)
                .flip());
        parts.addAll(first);
        parts.add(ByteBuffer.wrap(last.toByteArray()));
        parts.add(ByteBuffer.allocate(Integer.BYTES).putInt(0, crcOfCopies(parts)));
        return parts;
    }

    /** The JVM survives a disk error in a mapped file while it copies the bytes, but crashes on one within CRC32C. */
    private static int crcOfCopies(List<ByteBuffer> parts) {
        CRC32C crc = new CRC32C();
        byte[] copy = new byte[COPY_BYTES];
        for (ByteBuffer part : parts) {
            for (ByteBuffer rest = part.duplicate(); rest.hasRemaining(); ) {
                int count = Math.min(copy.length, rest.remaining());
                rest.get(copy, 0, count);
                crc.update(copy, 0, count);
            }
        }
        return (int) crc.getValue();
    }

    public <T> T open(String key, byte[] bytes, Reader<T> content) throws ObjectStoreException {
        String what = "the " + name().toLowerCase(Locale.ROOT);
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        int crcPosition = bytes.length - Integer.BYTES;
        if (bytes.length < OVERHEAD_BYTES
                || buffer.getInt() != magic
                || buffer.getInt(crcPosition) != crc(buffer.slice(0, crcPosition))) {
            throw ObjectStoreException.damaged(key, "the checksum of " + what + " does not match");
        }
        short version = buffer.getShort();
        if (version != VERSION) {
            throw ObjectStoreException.damaged(
                    key, what + " has version " + version + ", which only a newer Lograft reads");
        }
        try {
            return content.read(new DataInputStream(
                    new ByteArrayInputStream(bytes, buffer.position(), bytes.length - OVERHEAD_BYTES)));
        } catch (IOException | IllegalArgumentException malformed) {
            throw ObjectStoreException.damaged(key, what + " is malformed: " + malformed);
        }
    }

    public static <T> List<T> readList(DataInputStream in, Reader<T> element) throws IOException {
        List<T> list = new ArrayList<>();
        for (int count = in.readInt(); count > 0; count--) {
            list.add(element.read(in));
        }
        return list;
    }

    public static <T> void writeList(DataOutputStream out, Collection<T> list, Element<T> element) throws IOException {
        out.writeInt(list.size());
        for (T one : list) {
            element.write(one, out);
        }
    }

    public static void writePartition(DataOutputStream out, PartitionId id) throws IOException {
        out.write(id.topic().toBytes());
        out.writeInt(id.partition());
    }

    public static PartitionId readPartition(DataInputStream in) throws IOException {
        return new PartitionId(new TopicId(in.readLong(), in.readLong()), in.readInt());
    }

    public static void writeEnds(DataOutputStream whole, SortedMap<PartitionId, Long> ends) throws IOException {
        writeList(whole, ends.entrySet(), (end, out) -> {
            writePartition(out, end.getKey());
            out.writeLong(end.getValue());
        });
    }

    public static SortedMap<PartitionId, Long> readEnds(DataInputStream in) throws IOException {
        SortedMap<PartitionId, Long> ends = new TreeMap<>();
        for (int count = in.readInt(); count > 0; count--) {
            ends.put(readPartition(in), in.readLong());
        }
        return ends;
    }

    public static void writeText(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    public static String readText(DataInputStream in) throws IOException {
        return new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8);
    }

    static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }
}
