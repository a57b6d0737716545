package io.lograft.broker.remote.azure;

import java.io.IOException;

/**
 * Signals that the expected bytes did not arrive. The library's parsers throw {@code IOException} too, so that type
 * alone would not tell a broken connection from another kind of server.
 */
final class AzureTransferException extends IOException {
    private static final long serialVersionUID = 1;

    AzureTransferException(String reason) {
        super(reason);
    }

    AzureTransferException(Throwable cause) {
        super(cause);
    }
}
