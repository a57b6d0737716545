package io.lograft.broker.app.lifecycle;

/** The stages in which a broker stops, in their order. A component belongs to an earlier stage than those it needs. */
public enum StopStage {
    /** Work that must end before the broker gives its leaderships away. */
    BEFORE_DRAIN,
    /** Work on the logs' files, which must end before the logs are closed. */
    BEFORE_LOGS_CLOSE,
    /** Sessions and streams. All listeners are still open, so their clients learn why they end. */
    SESSIONS,
    /** The fronts other than gRPC. They call the broker's own gRPC services. */
    FRONTS,
    /** The gRPC listener, and the components that answer its calls. */
    SERVICES,
    /** Stores, threads, log directories and the network. */
    RESOURCES
}
