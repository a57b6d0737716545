package io.lograft.broker.host.repair;

import io.lograft.model.BrokerId;
import java.util.List;

/**
 * The other copies of a partition, according to the newest metadata.
 *
 * @param reachable the sources to ask, in this order
 * @param down the sources that cannot be asked now
 * @param standIns the live in-sync replicas, if writes could continue on them without this replica; otherwise none
 * @param acceptPlaceholders whether the metadata version lets followers copy a damaged range
 */
public record RepairSources(
        List<RepairSource> reachable, List<RepairSource> down, List<BrokerId> standIns, boolean acceptPlaceholders) {}
