package io.lograft.broker.log;

import io.lograft.broker.log.damage.DamagePlaceholder;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.io.LogFile;
import io.lograft.record.BatchHeader;

/**
 * A damaged range, with the bytes that it takes in its segment file. There may be none, if the file was cut.
 *
 * @param isPlaceholder true if the bytes are a {@link DamagePlaceholder}
 * @param reason what is wrong with the first batch
 */
public record SegmentDamage(DamagedRange range, long position, long endPosition, boolean isPlaceholder, String reason) {
    static SegmentDamage ofPlaceholder(BatchHeader placeholder, long position) {
        return new SegmentDamage(
                new DamagedRange(placeholder.baseOffset(), placeholder.nextOffset()),
                position,
                position + placeholder.sizeBytes(),
                true,
                "a placeholder stands for damaged records");
    }

    SegmentDamage movedTo(long newPosition) {
        return new SegmentDamage(range, newPosition, newPosition + endPosition - position, isPlaceholder, reason);
    }

    CorruptLogException exception(LogFile file) {
        return new CorruptLogException(file.path(), position, range.startOffset(), reason);
    }
}
