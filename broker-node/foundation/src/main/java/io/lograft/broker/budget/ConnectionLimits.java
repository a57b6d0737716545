package io.lograft.broker.budget;

/**
 * The connection limits of a broker, derived from its file descriptors, its heap and its configuration.
 *
 * @param descriptors the file descriptors for connections to the gRPC and Kafka ports
 * @param reserve how many of those are kept for brokers and unauthenticated connections
 * @param clientsMax the limit on authenticated client connections
 * @param unauthenticatedMax the limit on connections that have not authenticated yet
 * @param httpMax the limit for the HTTP port, which is separate so that health probes get through
 */
public record ConnectionLimits(int descriptors, int reserve, int clientsMax, int unauthenticatedMax, int httpMax) {
    /** A connection that is proxied to another port takes its own descriptor, and both ends of a second connection. */
    static final int PROXIED_DESCRIPTORS = 3;

    /** The estimated heap of an idle connection with TLS. */
    public static final int CLIENT_BYTES = 14 << 10;

    private static final int RESERVE_MIN = 32;
    private static final int HTTP_MIN = 16;
    private static final int HTTP_MAX = 128;
    private static final int NEW_MIN = 256;
    private static final int NEW_MAX = 4_096;
    private static final int HEAP_BYTES_PER_CLIENT = 64 << 10;
    private static final int HEAP_BYTES_PER_NEW = 256 << 10;

    static long clientsOfHeap(long heapBytes) {
        return heapBytes / HEAP_BYTES_PER_CLIENT;
    }

    /** Returns the limit on connections that claim to be from a broker but have no certificate. */
    int unverifiedMax() {
        return Math.min(descriptors / 4, NEW_MAX);
    }

    /**
     * Returns the connection limit of the schema registry's port, and also of the rest:// listener. Each connection may
     * buffer a request before it authenticates.
     */
    int registryMax() {
        return Math.max(httpMax, Math.min(descriptors / 4, unauthenticatedMax / 2));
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
        int unauthenticatedMax = Math.clamp(heapBytes / HEAP_BYTES_PER_NEW, NEW_MIN, NEW_MAX);
        return new ConnectionLimits(descriptors, reserve, 0, unauthenticatedMax, http)
                .withClientsMax(heapBytes, configuredMax);
    }

    /** Returns these limits with another {@code max.connections}, as far as the descriptors allow it. */
    public ConnectionLimits withClientsMax(long heapBytes, int configuredMax) {
        long wanted = configuredMax == ConnectionLimitsConfig.UNLIMITED ? clientsOfHeap(heapBytes) : configuredMax;
        return new ConnectionLimits(
                descriptors, reserve, (int) Math.min(wanted, descriptors - reserve), unauthenticatedMax, httpMax);
    }
}
