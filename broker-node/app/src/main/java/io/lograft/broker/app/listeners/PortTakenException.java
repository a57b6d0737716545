package io.lograft.broker.app.listeners;

import io.lograft.broker.app.config.HostPort;
import java.io.IOException;

/**
 * Thrown when a listener cannot be opened, because its port is in use or its address does not belong to this machine.
 */
public final class PortTakenException extends IOException {
    private static final long serialVersionUID = 1L;

    public PortTakenException(String scheme, HostPort listener, IOException cause) {
        super(
                "listener " + scheme + "://" + listener + " cannot be opened: " + reason(cause) + "; set listeners",
                cause);
    }

    /** The operating system's message, without the libraries' wrappers. */
    private static String reason(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String text = String.valueOf(root.getMessage());
        return text.contains("in use") ? "its port is in use by another program" : text;
    }
}
