package io.lograft.broker.log.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The result of scanning a log directory's write-ahead journal, for a recovery or a dump. The journal is written in
 * blocks, whose entries hold record batches. Only each block's header and position are kept in memory, because there
 * may be millions of entries. Immutable.
 *
 * <p>A block is written only after the previous one is durable, so a crash can leave only the newest half written. The
 * newest intact block names the oldest block that recovery still needs. If a needed block is missing, the journal is
 * damaged.
 *
 * @param blocks the needed blocks, oldest first
 * @param damage a description of the damage; empty for an intact journal
 */
public record JournalContents(JournalId id, List<Block> blocks, Optional<String> damage) {
    /** A whole block, and where it begins in the file. */
    public record Block(JournalBlock header, long position) {}

    /** An entry, where its batches begin in the journal's file, and the offset of the first. */
    public record Stored(JournalEntry entry, long batchesPosition, long baseOffset) {}

    private record WholeBlock(Block block, List<Stored> entries) {}

    /** Fills a buffer from a position of the file, as far as the file goes. */
    @FunctionalInterface
    public interface Source {
        int read(ByteBuffer target, long position) throws IOException;
    }

    public static JournalContents read(JournalId id, Source file, long sizeBytes) throws IOException {
        List<Block> found = new ArrayList<>();
        long position = 0;
        while (position < sizeBytes) {
            Optional<Block> block = blockAt(id, file, position).map(WholeBlock::block);
            block.ifPresent(found::add);
            position += JournalBlock.sizeBytes(
                    block.map(whole -> whole.header().entriesBytes()).orElse(0));
        }
        if (found.isEmpty()) {
            return new JournalContents(id, List.of(), Optional.of("it has no whole block"));
        }
        found.sort(Comparator.comparingLong(block -> block.header().sequence()));
        long neededFrom = found.getLast().header().neededFrom();
        found.removeIf(block -> block.header().sequence() < neededFrom);
        return new JournalContents(id, List.copyOf(found), firstGap(found, neededFrom));
    }

    /** Reads the entries of one of the blocks. Empty if the block has been overwritten since it was found. */
    public Optional<List<Stored>> entriesOf(Block block, Source file) throws IOException {
        return blockAt(id, file, block.position())
                .filter(found -> found.block().equals(block))
                .map(WholeBlock::entries);
    }

    private static Optional<WholeBlock> blockAt(JournalId id, Source file, long position) throws IOException {
        JournalBlock header = JournalBlock.peek(bytes(file, position, JournalBlock.HEADER_BYTES), id)
                .orElse(null);
        if (header == null) {
            return Optional.empty();
        }
        ByteBuffer block = bytes(file, position, JournalBlock.HEADER_BYTES + header.entriesBytes());
        if (!header.isWholeIn(block)) {
            return Optional.empty();
        }
        List<Stored> entries = new ArrayList<>();
        block.position(JournalBlock.HEADER_BYTES);
        while (block.remaining() >= JournalEntry.HEADER_BYTES) {
            JournalEntry entry = JournalEntry.read(block);
            if (entry.position() < 0 || entry.sizeBytes() < Long.BYTES || entry.sizeBytes() > block.remaining()) {
                return Optional.empty();
            }
            entries.add(new Stored(entry, position + block.position(), block.getLong(block.position())));
            block.position(block.position() + entry.sizeBytes());
        }
        return Optional.of(new WholeBlock(new Block(header, position), entries));
    }

    static ByteBuffer bytes(Source file, long position, int count) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(count);
        file.read(bytes, position);
        return bytes.flip();
    }

    /**
     * Describes the first missing block, if any. A sequence may occur twice, because a write that ran out of space may
     * have left a complete block.
     */
    private static Optional<String> firstGap(List<Block> blocks, long neededFrom) {
        long expected = neededFrom;
        for (Block block : blocks) {
            if (block.header().sequence() > expected) {
                return Optional.of("block " + expected + " is missing or does not match its checksum, and block "
                        + block.header().sequence() + " follows at position " + block.position());
            }
            expected = block.header().sequence() + 1;
        }
        return Optional.empty();
    }
}
