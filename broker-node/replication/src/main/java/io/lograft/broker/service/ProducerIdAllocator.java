package io.lograft.broker.service;

import java.util.concurrent.CompletableFuture;

/** Hands out producer ids that are unique in the cluster. Safe for use by several threads. */
public interface ProducerIdAllocator {

    /** A fresh id; fails with a gRPC status exception where the controller cannot be reached in time. */
    CompletableFuture<Long> next();
}
