package io.lograft.broker.transport;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Gives the credential of the current gRPC call to open streams, at any broker. */
@FunctionalInterface
public interface CredentialRenewer {
    /** Renews the streams that can be reached. The future fails if the client should repeat its call. */
    CompletableFuture<Void> renew(List<String> tickets);
}
