package io.lograft.broker.log;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.List;

/** Plants a mistake in the repair of a log, for a simulation to find. */
public final class RepairMistakes {
    private RepairMistakes() {}

    /** Makes a log forget that its producer states lack batches. No method of the log allows that, so this uses reflection. */
    public static void forgetGaps(PartitionLog log) throws IOException {
        try {
            Field contents = PartitionLog.class.getDeclaredField("contents");
            contents.setAccessible(true);
            ((PartitionLogState) contents.get(log))
                    .damageChanged(log.damage().known().withGapsReplaced(0, List.of()));
        } catch (ReflectiveOperationException renamed) {
            throw new IllegalStateException(renamed);
        }
    }
}
