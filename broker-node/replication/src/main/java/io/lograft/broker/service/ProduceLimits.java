package io.lograft.broker.service;

/**
 * The limits of produce streams.
 *
 * @param batchBytesMax greatest size of one batch ({@code message.max.bytes})
 * @param inFlightBytesMax how many bytes of one stream may wait for their answer before no more is read from it;
 *     fewer on a small heap
 * @param timeoutMsDefault for batches that name no time-out
 * @param timeoutMsMax a longer time-out is cut to this
 */
public record ProduceLimits(int batchBytesMax, long inFlightBytesMax, long timeoutMsDefault, long timeoutMsMax) {
    public ProduceLimits {
        if (batchBytesMax < 1 || inFlightBytesMax < batchBytesMax) {
            throw new IllegalArgumentException(
                    "inFlightBytesMax " + inFlightBytesMax + " must hold one batch of " + batchBytesMax + " bytes");
        }
    }

    /** Returns the timeout to use for a client's requested timeout. 0 or less selects the default. */
    public long timeoutMs(long requestedMs) {
        return requestedMs <= 0 ? timeoutMsDefault : Math.min(requestedMs, timeoutMsMax);
    }
}
