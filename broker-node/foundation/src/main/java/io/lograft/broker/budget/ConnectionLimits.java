package io.lograft.broker.budget;

/**
 * How many connections fit a process.
 *
 * @param descriptors for the connections at the ports of gRPC and of Kafka's protocol
 * @param reserve of these, which clients leave to brokers and to connections that have not signed in
 * @param clientsMax connections of clients that have signed in
 * @param newMax connections that have not signed in
 * @param httpMax connections at the HTTP port, which has room of its own so that probes get through
 */
public record ConnectionLimits(int descriptors, int reserve, int clientsMax, int newMax, int httpMax) {
    /** A connection that is carried to another port takes a descriptor for itself, and both ends of a second one. */
    static final int CARRIED_DESCRIPTORS = 3;

    private static final int RESERVE_MIN = 32;
    private static final int HTTP_MIN = 16;
    private static final int HTTP_MAX = 128;
    private static final int NEW_MIN = 256;
    private static final int NEW_MAX = 4_096;
    private static final int HEAP_BYTES_PER_CLIENT = 64 << 10;
    private static final int HEAP_BYTES_PER_NEW = 256 << 10;

    /** Connections that claim to be a broker's without a certificate. */
    int unverifiedMax() {
        return Math.min(descriptors / 4, NEW_MAX);
    }

    /** Connections at the registry's port, and as many at the rest:// listener. Each may buffer a request before its client has signed in. */
    int registryMax() {
        return Math.max(httpMax, Math.min(descriptors / 4, newMax / 2));
    }

    /**
     * Divides the descriptors that the process has for its ports.
     *
     * @param configuredMax {@code max.connections}, which may exceed what suits the heap, but not the descriptors
     */
    public static ConnectionLimits of(long socketsMax, long heapBytes, int configuredMax) {
        int http = Math.clamp(socketsMax / 32, HTTP_MIN, HTTP_MAX);
        int descriptors = Math.clamp(socketsMax - http, 0, Integer.MAX_VALUE);
        int reserve = Math.clamp(descriptors / 8, RESERVE_MIN, NEW_MAX);
        long wanted = configuredMax == ConnectionConfig.UNLIMITED ? heapBytes / HEAP_BYTES_PER_CLIENT : configuredMax;
        return new ConnectionLimits(
                descriptors,
                reserve,
                (int) Math.min(wanted, descriptors - reserve),
                Math.clamp(heapBytes / HEAP_BYTES_PER_NEW, NEW_MIN, NEW_MAX),
                http);
    }
}
