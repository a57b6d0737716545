package io.lograft.broker.app.member;

import io.lograft.broker.http.HttpEndpoints;
import io.lograft.model.BrokerId;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Whether the broker works, and whether it serves. Safe for use by several threads. */
public final class BrokerReadiness {
    /** The state of a broker that reads its logs, as {@code /readyz} reports it. */
    public static final String RECOVERING = "recovering its logs";

    private final BrokerId broker;
    private volatile String obstacle = "starting";
    private volatile String fault = "";
    private volatile Supplier<String> note = () -> "";
    private volatile Supplier<String> quorumMissing = () -> "";
    private volatile Supplier<String> voterObstacle = () -> "";
    private volatile Supplier<String> lagging = () -> "";
    private volatile boolean hasBeenInSync;
    private volatile boolean isRecovering;
    private volatile boolean isFinal;

    public BrokerReadiness(BrokerId broker) {
        this.broker = broker;
    }

    /** Sets the source of notes for operators; a note changes neither health nor readiness. */
    public void noteFrom(Supplier<String> source) {
        note = source;
    }

    /**
     * Readiness also waits for the broker's own voter.
     *
     * @param missing what keeps it from starting
     * @param obstacle what keeps the quorum from bearing the loss of a broker, as far as this start has to see to it;
     *     asked only while nothing else keeps the broker from serving
     */
    public void alsoAwaits(Supplier<String> missing, Supplier<String> obstacle) {
        quorumMissing = missing;
        voterObstacle = obstacle;
    }

    /** Sets the source of the replicas that {@link #inSyncReadiness} waits for; it gives an empty text for none. */
    void laggingFrom(Supplier<String> source) {
        lagging = source;
    }

    /** The broker reads its logs until this is done, which explains any other obstacle. */
    void recovering(CompletableFuture<?> recovery) {
        isRecovering = true;
        var unused = recovery.whenComplete((logs, failure) -> isRecovering = false);
    }

    /** It serves, unless it is stopping or broken. True where it did not before. */
    public synchronized boolean ready() {
        boolean isNews = !isFinal && !obstacle.isEmpty();
        if (isNews) {
            obstacle = "";
        }
        return isNews;
    }

    /** It does not serve now, for this reason. */
    synchronized void notReady(String reason) {
        if (!isFinal) {
            obstacle = reason;
        }
    }

    /** It will not serve any more. */
    public synchronized void stopping() {
        obstacle = "stopping";
        isFinal = true;
    }

    /** It will not work any more. */
    synchronized void broken(String reason) {
        fault = reason;
        obstacle = reason;
        isFinal = true;
    }

    public HttpEndpoints.State health() {
        String now = fault;
        return new HttpEndpoints.State(now.isEmpty(), now.isEmpty() ? "broker " + broker + " is up" + noted() : now);
    }

    /** The verdict of {@link #readiness} without its words, which are costly to gather. */
    public boolean isReady() {
        return obstacle.isEmpty() && voterObstacle.get().isEmpty();
    }

    public HttpEndpoints.State readiness() {
        String now = obstacle;
        if (now.isEmpty()) {
            now = voterObstacle.get();
        } else if (!isFinal) {
            String missing = quorumMissing.get();
            now = (isRecovering ? RECOVERING : now) + (missing.isEmpty() ? "" : ": " + missing);
        }
        return new HttpEndpoints.State(now.isEmpty(), now.isEmpty() ? "broker " + broker + " is ready" + noted() : now);
    }

    /**
     * Whether a rolling restart may go on to the next broker: this one has been ready with its replicas in sync. That
     * holds until it stops. Otherwise an election of the controller would take all brokers out of a load balancer, though
     * their leaders still serve.
     */
    public HttpEndpoints.State inSyncReadiness() {
        if (!hasBeenInSync || isFinal) {
            HttpEndpoints.State plain = readiness();
            if (!plain.isFine()) {
                return plain;
            }
            String behind = lagging.get();
            if (!behind.isEmpty()) {
                return new HttpEndpoints.State(false, behind);
            }
            hasBeenInSync = true;
        }
        return new HttpEndpoints.State(true, "broker " + broker + " has caught up since its start" + noted());
    }

    private String noted() {
        String now = note.get();
        return now.isEmpty() ? "" : "; " + now;
    }
}
