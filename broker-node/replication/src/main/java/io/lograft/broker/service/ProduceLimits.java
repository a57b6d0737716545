package io.lograft.broker.service;

/**
 * The size limits and timeouts that a broker applies to clients' produce streams.
 *
 * @param batchBytesMax greatest size of one batch ({@code message.max.bytes})
 * @param inFlightBytesMax how many bytes of one stream may wait for their response before no more is read from it;
 *     fewer on a small heap
 * @param timeoutMsDefault the timeout of a batch that specifies none
 * @param timeoutMsMax the upper limit of a batch's timeout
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
