package io.lograft.broker.queue;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The records that one partition has leased to a worker.
 *
 * @param isSuspect true if they have failed often, so that no other record should go with them
 */
public record Grant(List<ByteBuffer> batches, List<LeasedSpan> spans, boolean isSuspect) {
    static final Grant NONE = new Grant(List.of(), List.of(), false);
}
