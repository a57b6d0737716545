package io.lograft.metadata.ratis;

import java.io.IOException;

/** A metadata store or a checkpoint of it does not have the content that was written to it. */
final class DamagedStoreException extends IOException {
    private static final long serialVersionUID = 1;

    DamagedStoreException(String message, Throwable cause) {
        super(message, cause);
    }
}
