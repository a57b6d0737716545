package io.lograft.broker.host.repair;

import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.damage.RepairBatches;
import io.lograft.model.BrokerId;

/** A place that may have the batches of a damaged range. Its text names it in messages. */
public sealed interface RepairSource {
    /** The partition's replica on another broker. */
    record Replica(BrokerId broker) implements RepairSource {
        @Override
        public String toString() {
            return "broker " + broker;
        }
    }

    /** The batches without records that replace a range which an operator gives up. */
    record GivenUp(DamagedRange range, RepairBatches batches) implements RepairSource {
        @Override
        public String toString() {
            return "batches without records";
        }
    }
}
