package io.lograft.metadata.ratis;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.control.MetadataCommandResult;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.legacy.LegacyLogReader;

/** Decides an entry of the Raft log by the rules that applied when it was appended. Pure. */
public final class LogEntryDecider {
    private LogEntryDecider() {}

    /** Returns the entry's records and reply, like {@link MetadataCommandDispatcher#decide}. */
    public static MetadataCommandResult decide(ClusterImage image, long index, MetadataCommand command) {
        return LegacyLogReader.reads(image, command)
                ? LegacyLogReader.decide(image, index, command)
                : MetadataCommandDispatcher.decide(image, index, command);
    }
}
