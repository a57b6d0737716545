package io.lograft.broker.sim.combined;

import io.lograft.model.PartitionId;

/**
 * A partition from its creation or its cluster's restore to that cluster's loss. A restore keeps the id.
 *
 * @param restores how many came before
 */
record Incarnation(PartitionId id, int restores) {
    @Override
    public String toString() {
        return id.topic().low() + "." + id.partition() + "'".repeat(restores);
    }
}
