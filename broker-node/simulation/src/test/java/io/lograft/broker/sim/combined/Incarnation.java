package io.lograft.broker.sim.combined;

import io.lograft.model.PartitionId;

/**
 * A partition from its creation or restore to its deletion or loss. A restore keeps the id, and uses offsets again.
 *
 * @param restores how many came before
 */
record Incarnation(PartitionId id, int restores) {
    @Override
    public String toString() {
        return id.topic().low() + "." + id.partition() + "'".repeat(restores);
    }
}
