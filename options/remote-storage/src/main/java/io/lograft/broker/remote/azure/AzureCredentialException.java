package io.lograft.broker.remote.azure;

/** Signals that a source has no credentials. The message says why, and never quotes a secret. */
final class AzureCredentialException extends Exception {
    private static final long serialVersionUID = 1;

    AzureCredentialException(String reason) {
        super(reason);
    }
}
