package io.lograft.broker.transaction;

import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.setting.TransactionSettingTable;

/**
 * The limits of transactions.
 *
 * @param timeoutMsMax the longest timeout that a producer may ask for
 * @param idExpirationMs a transactional id that is not used for this long is forgotten
 */
public record TransactionSettings(long timeoutMsMax, long idExpirationMs) {
    public static final TransactionSettings DEFAULT = new TransactionSettings(3_600_000, 7 * 86_400_000L);

    public static TransactionSettings of(BrokerSettings settings) {
        return new TransactionSettings(
                settings.get(TransactionSettingTable.TRANSACTION_TIMEOUT_MAX),
                settings.get(TransactionSettingTable.TRANSACTIONAL_ID_EXPIRATION)
                        .toMillis());
    }
}
