package io.lograft.broker.fuzz;

import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.codec.MetadataRecordCodec;
import io.lograft.metadata.codec.UnknownMetadataFormatException;

/** Commands and records of the metadata log: an even first byte is followed by a command, an odd one by a record. */
public final class MetadataFuzz {
    private MetadataFuzz() {}

    public static void fuzzerTestOneInput(byte[] input) {
        if (input.length == 0) {
            return;
        }
        byte[] bytes = java.util.Arrays.copyOfRange(input, 1, input.length);
        FuzzChecks.withinMemory(input.length, 0, () -> {
            try {
                if ((input[0] & 1) == 0) {
                    MetadataCommandCodec.toBytes(MetadataCommandCodec.fromBytes(bytes));
                } else {
                    MetadataRecordCodec.toBytes(MetadataRecordCodec.fromBytes(bytes));
                }
            } catch (UnknownMetadataFormatException refused) {
                return;
            }
        });
    }
}
