package io.lograft.metadata.ratis;

import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.codec.MetadataRecordCodec;
import io.lograft.metadata.codec.UnknownMetadataFormatException;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.SizeInBytes;

/**
 * Reads a voter's Raft log and RocksDB store directly from disk. It takes no locks and writes nothing, so the voter may
 * be running. A concurrent write may make a read fail, in which case it can be retried. Stateless.
 */
public final class RaftLogAndStoreReader {
    private static final SizeInBytes ENTRY_BYTES_MAX = SizeInBytes.valueOf("64MB");

    /** Prefix of the file that the voter appends to; others are named after their first and last index. */
    static final String OPEN_PREFIX = "log_inprogress_";

    private static final Pattern NAME = Pattern.compile("log_(?:inprogress_)?([0-9]{1,18})(?:-[0-9]{1,18})?");

    private RaftLogAndStoreReader() {}

    /**
     * An entry of the Raft log.
     *
     * @param kind {@code command}, {@code configuration} or {@code commit}
     * @param type of a command
     * @param text its content
     */
    public record RaftEntry(long term, long index, String kind, String type, String text) {}

    /** A record of the store, or of a checkpoint of it. */
    public record StoredRecord(String type, String text) {}

    /**
     * The term and index of the last entry that a store has applied, and the index of the last one that changed
     * something.
     */
    public record StorePosition(long term, long index, long imageIndex) {}

    /** Returns true if the path has the name of a Raft log file. */
    public static boolean isRaftLog(String path) {
        return NAME.matcher(nameOf(path)).matches();
    }

    private static String nameOf(String path) {
        return String.valueOf(Path.of(path).getFileName());
    }

    /** Returns true if the file's name marks it as the open Raft log segment, to which the voter appends. */
    public static boolean isOpen(String path) {
        return nameOf(path).startsWith(OPEN_PREFIX);
    }

    /** Index of the first entry, by the name of the file, which has to be one of the Raft log. */
    public static long firstIndex(String path) {
        Matcher name = NAME.matcher(nameOf(path));
        if (!name.matches()) {
            throw new IllegalArgumentException(path + " is not named like a Raft log file");
        }
        return Long.parseLong(name.group(1));
    }

    /**
     * Hands out the entries of a file of the Raft log, by Ratis' own reader, which verifies their checksums.
     *
     * @throws IOException at the first entry that is damaged or cut
     */
    public static void readRaftLog(String path, Consumer<RaftEntry> consumer) throws IOException {
        // Ratis deletes an open file that is still empty as soon as it is asked about its name.
        if (Files.size(Path.of(path)) == 0) {
            return;
        }
        LogSegmentPath segment = LogSegmentPath.matchLogSegment(Path.of(path));
        if (segment == null) {
            throw new IOException(path + " is not named like a Raft log file");
        }
        try {
            LogSegment.readSegmentFile(
                    segment.getPath().toFile(),
                    segment.getStartEnd(),
                    ENTRY_BYTES_MAX,
                    CorruptionPolicy.EXCEPTION,
                    null,
                    entry -> consumer.accept(decode(entry)));
        } catch (IllegalStateException outOfOrder) {
            throw new IOException(path + ": " + outOfOrder.getMessage(), outOfOrder);
        }
    }

    private static RaftEntry decode(LogEntryProto entry) {
        if (entry.hasStateMachineLogEntry()) {
            byte[] bytes = entry.getStateMachineLogEntry().getLogData().toByteArray();
            try {
                MetadataCommand command = MetadataCommandCodec.fromBytes(bytes);
                return entry(entry, "command", command.getClass().getSimpleName(), command.toString());
            } catch (UnknownMetadataFormatException unknown) {
                return entry(entry, "command", "unknown", unknown.getMessage());
            }
        }
        if (entry.hasConfigurationEntry()) {
            String peers = String.join(
                    ",",
                    entry.getConfigurationEntry().getPeersList().stream()
                            .map(peer -> peer.getId().toStringUtf8() + "@" + peer.getAddress())
                            .toList());
            return entry(entry, "configuration", null, peers);
        }
        return entry(
                entry, "commit", null, Long.toString(entry.getMetadataEntry().getCommitIndex()));
    }

    private static RaftEntry entry(LogEntryProto entry, String kind, String type, String text) {
        return new RaftEntry(entry.getTerm(), entry.getIndex(), kind, type, text);
    }

    /** Returns true if the directory holds the RocksDB metadata store, or a checkpoint of that store. */
    public static boolean isStore(String directory) {
        return Path.of(directory, "CURRENT").toFile().isFile();
    }

    /** Hands out all records of a store or checkpoint in the order of their keys. */
    public static StorePosition readStore(String directory, Consumer<StoredRecord> consumer) throws IOException {
        MetadataStore.Position position = MetadataStore.read(
                        Path.of(directory), value -> consumer.accept(decode(value)))
                .position();
        return new StorePosition(position.term(), position.index(), position.imageIndex());
    }

    private static StoredRecord decode(byte[] value) {
        try {
            MetadataRecord metadata = MetadataRecordCodec.fromBytes(value);
            return new StoredRecord(metadata.getClass().getSimpleName(), metadata.toString());
        } catch (UnknownMetadataFormatException unknown) {
            return new StoredRecord("unknown", unknown.getMessage());
        }
    }
}
