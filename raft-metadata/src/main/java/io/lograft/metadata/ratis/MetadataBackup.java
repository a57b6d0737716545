package io.lograft.metadata.ratis;

import io.lograft.metadata.codec.MetadataRecordCodec;
import io.lograft.metadata.codec.UnknownMetadataFormatException;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UTFDataFormatException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;

/**
 * A point-in-time backup of the cluster metadata, independent of any quorum. It is serialized as one gzip stream, whose
 * checksum detects corruption.
 */
public record MetadataBackup(ClusterImage image, long timeMs) {
    private static final String MAGIC = "lograft metadata 1";

    /** Serializes the backup for {@link #read}. */
    public byte[] toBytes() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(new GZIPOutputStream(bytes)))) {
            List<MetadataRecord> records = image.toRecords();
            out.writeUTF(MAGIC);
            out.writeLong(timeMs);
            out.writeLong(image.index());
            out.writeInt(records.size());
            for (MetadataRecord record : records) {
                byte[] encoded = MetadataRecordCodec.toBytes(record);
                out.writeInt(encoded.length);
                out.write(encoded);
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException("writing to memory failed", impossible);
        }
        return bytes.toByteArray();
    }

    /** Throws IOException for a file that is damaged, cut, of a later version, or something else. */
    public static MetadataBackup read(Path file) throws IOException {
        try (InputStream raw = Files.newInputStream(file)) {
            return read(file.toString(), raw);
        }
    }

    /** Reads a backup from a stream. The name is used in error messages. */
    public static MetadataBackup read(String name, InputStream raw) throws IOException {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(new GZIPInputStream(raw)))) {
            requireMagic(in);
            long timeMs = in.readLong();
            long index = in.readLong();
            List<byte[]> encoded = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                encoded.add(readRecord(in));
            }
            // The checksum is verified at the end of the stream, so before any record is believed.
            if (in.read() >= 0) {
                throw new ZipException("bytes after the last record");
            }
            ClusterImage image = ClusterImage.empty()
                    .apply(
                            index,
                            encoded.stream().map(MetadataRecordCodec::fromBytes).toList());
            return new MetadataBackup(MetadataStateMachine.requireKnown(image), timeMs);
        } catch (ZipException | EOFException | UTFDataFormatException damaged) {
            throw new IOException(name + " is damaged, or not written by \"lograft metadata save\"", damaged);
        } catch (UnknownMetadataFormatException later) {
            throw new IOException(name + ": " + later.getMessage(), later);
        }
    }

    /**
     * Returns the metadata version of a backup, or empty if the file is missing or unreadable. It reads only the first
     * records, so it is quick for any number of partitions.
     */
    public static OptionalInt versionOf(Path file) {
        try (InputStream raw = Files.newInputStream(file);
                DataInputStream in = new DataInputStream(new BufferedInputStream(new GZIPInputStream(raw)))) {
            requireMagic(in);
            in.skipNBytes(2 * Long.BYTES);
            for (int left = in.readInt(); left > 0; left--) {
                if (MetadataRecordCodec.fromBytes(readRecord(in)) instanceof MetadataRecord.ClusterRecord cluster) {
                    return OptionalInt.of(cluster.metadataVersion());
                }
            }
            return OptionalInt.empty();
        } catch (IOException | UnknownMetadataFormatException | IllegalArgumentException unreadable) {
            return OptionalInt.empty();
        }
    }

    private static void requireMagic(DataInputStream in) throws IOException {
        if (!in.readUTF().equals(MAGIC)) {
            throw new ZipException("other content");
        }
    }

    private static byte[] readRecord(DataInputStream in) throws IOException {
        return in.readNBytes(Math.max(0, in.readInt()));
    }
}
