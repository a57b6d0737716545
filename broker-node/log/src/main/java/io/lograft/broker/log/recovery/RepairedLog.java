package io.lograft.broker.log.recovery;

import io.lograft.broker.log.damage.DamagedRange;
import java.util.List;

/**
 * The result of repairing a corrupt log.
 *
 * @param damage why the log could not be opened
 * @param keptIn where the truncated segments were saved; empty if nothing had to be truncated
 * @param damagedRanges the damage before the log end, which the broker will try to fill from other copies
 * @param steps what the repair has done, each in a sentence
 */
public record RepairedLog(
        String damage, long logEndOffset, List<String> keptIn, List<DamagedRange> damagedRanges, List<String> steps) {}
