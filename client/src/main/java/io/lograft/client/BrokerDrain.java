package io.lograft.client;

/**
 * The progress of a drain, which takes a broker out of all leaderships and ISRs.
 *
 * <pre>{@code
 * BrokerDrain drain = admin.drainBroker(2);
 * System.out.println(drain.leadershipsLeft() + " partitions are still led by broker " + drain.brokerId());
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param brokerEpoch the epoch of the draining registration; a restart begins a new epoch and ends the drain
 * @param partitionsChanged partitions whose leader or in-sync set this call changed
 * @param leadershipsLeft partitions that it still leads
 * @param inSyncLeft partitions whose ISR still contains it
 */
public record BrokerDrain(int brokerId, long brokerEpoch, int partitionsChanged, int leadershipsLeft, int inSyncLeft) {

    /** Returns true if the broker leads no partition and is in no ISR. */
    public boolean isComplete() {
        return leadershipsLeft == 0 && inSyncLeft == 0;
    }
}
