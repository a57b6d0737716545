package io.lograft.broker.transaction;

/**
 * The limits of transactions.
 *
 * @param timeoutMsMax the longest timeout that a producer may ask for
 * @param idExpirationMs a transactional id that is not used for this long is forgotten
 */
public record TransactionSettings(long timeoutMsMax, long idExpirationMs) {
    public static final TransactionSettings DEFAULT = new TransactionSettings(3_600_000, 7 * 86_400_000L);
}
