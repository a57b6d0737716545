package io.lograft.broker.gateway;

/** For the tests of the simple API that use no queue, here and in the fuzz targets. */
final class NoQueues {
    static final SimpleApiQueueClient GATEWAY = new SimpleApiQueueClient(user -> {
        throw new AssertionError("no queue is used here");
    });

    private NoQueues() {}
}
