package io.lograft.metadata.codec;

import io.lograft.metadata.command.MetadataCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Splits a metadata change over many partitions into commands that each fit in one entry of the metadata log. Use it
 * only where the items are decided independently, because some of the commands may fail while others succeed. Pure.
 */
public final class MetadataCommandSplitter {
    /** Half the limit of a log entry, so that a command's envelope has room, too. */
    public static final int BYTES_MAX = 256 << 10;

    private MetadataCommandSplitter() {}

    /** Splits the items, in order, into lists whose commands fit the size limit. A single item is never split. */
    public static <T> List<List<T>> of(List<T> items, Function<List<T>, MetadataCommand> command) {
        List<List<T>> parts = new ArrayList<>();
        split(items, command, parts);
        return parts;
    }

    private static <T> void split(List<T> items, Function<List<T>, MetadataCommand> command, List<List<T>> parts) {
        if (items.size() < 2 || MetadataCommandCodec.toBytes(command.apply(items)).length <= BYTES_MAX) {
            parts.add(List.copyOf(items));
            return;
        }
        int middle = items.size() / 2;
        split(items.subList(0, middle), command, parts);
        split(items.subList(middle, items.size()), command, parts);
    }
}
