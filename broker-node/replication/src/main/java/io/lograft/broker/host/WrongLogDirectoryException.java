package io.lograft.broker.host;

import java.io.IOException;

/**
 * Signals that a log directory belongs to another broker or cluster, or is a duplicate. The broker must not start with
 * it.
 */
public final class WrongLogDirectoryException extends IOException {
    private static final long serialVersionUID = 1;

    WrongLogDirectoryException(String message) {
        super(message);
    }
}
