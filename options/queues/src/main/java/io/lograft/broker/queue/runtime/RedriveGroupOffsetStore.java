package io.lograft.broker.queue.runtime;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.redrive.RedrivePositions;
import io.lograft.model.PartitionId;
import java.util.Map;

/**
 * Reads and commits the progress of a redrive, which offers the dead letters of a queue to its consumers again. The
 * progress is stored as the offsets of the consumer group {@code QUEUE.redrive}.
 *
 * <p>Either a client or a broker can run a redrive. A client keeps its progress in that group. A broker honours the
 * group's offsets, and commits its own progress there too, so that mirrors copy the progress to other clusters along
 * with the other group offsets. The methods run in a task, and throw {@link RequestFailedException}.
 */
public interface RedriveGroupOffsetStore {
    Map<PartitionId, RedrivePositions.GroupOffset> offsets(String queue);

    void commit(String queue, PartitionId letters, DeadLetterPosition next);
}
