package io.lograft.broker.app.member;

import io.lograft.broker.http.HealthAndMetricsEndpoints;
import io.lograft.broker.http.StartupWaitReason;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.command.ReplicaHealthLevel;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.model.BrokerId;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tracks the broker's health and readiness, as reported by {@code /healthz} and {@code /readyz}. Thread-safe. */
public final class BrokerReadiness {
    /** The state of a broker that reads its logs, as {@code /readyz} reports it. */
    public static final String RECOVERING = "recovering its logs";

    private final BrokerId broker;
    private volatile String blockedReason = "starting";
    private volatile String fault = "";
    private volatile Supplier<String> note = () -> "";
    private volatile Supplier<String> quorumMissing = () -> "";
    private volatile Supplier<Set<StartupWaitReason>> quorumWaits = Set::of;
    private volatile Supplier<String> voterBlockedReason = () -> "";
    private volatile Supplier<String> lagging = () -> "";
    private volatile Supplier<String> stopBlockedReason = () -> "";
    private volatile boolean hasBeenInSync;
    private volatile Supplier<Optional<BrokerImage>> registration = Optional::empty;
    private volatile boolean isRecovering;
    private volatile boolean isFinal;
    private volatile boolean isStopping;
    private volatile boolean isDisconnecting;
    private volatile boolean isCutOff;

    public BrokerReadiness(BrokerId broker) {
        this.broker = broker;
    }

    /** Sets the source of notes for operators; a note changes neither health nor readiness. */
    public void noteFrom(Supplier<String> source) {
        note = source;
    }

    /**
     * Makes readiness depend on the broker's voter too.
     *
     * @param missing supplies why the voter cannot start
     * @param reason supplies why the quorum cannot yet survive the loss of a broker, as far as this start affects
     *     that; queried only if nothing else blocks readiness
     */
    public void dependOnVoter(Supplier<String> missing, Supplier<String> reason) {
        quorumMissing = missing;
        voterBlockedReason = reason;
    }

    /** Sets the source of what the broker's voter waits for before it starts. */
    public void quorumWaitsFrom(Supplier<Set<StartupWaitReason>> source) {
        quorumWaits = source;
    }

    /** Sets the source of the replicas that {@link #inSyncReadiness} waits for; it gives an empty text for none. */
    void laggingFrom(Supplier<String> source) {
        lagging = source;
    }

    /** Sets the source of this broker's metadata, which have the controller's verdicts on its health. */
    void verdictsFrom(Supplier<Optional<BrokerImage>> source) {
        registration = source;
    }

    /** Adds a source of reasons why no other broker should stop now; it gives an empty text for none. */
    public synchronized void addStopBlocker(Supplier<String> source) {
        Supplier<String> earlier = stopBlockedReason;
        stopBlockedReason = () -> {
            String first = earlier.get();
            return first.isEmpty() ? source.get() : first;
        };
    }

    /** Reports log recovery as the reason for not being ready, until this future completes. */
    void recovering(CompletableFuture<?> recovery) {
        isRecovering = true;
        recovery.whenComplete((logs, failure) -> isRecovering = false);
    }

    /** Marks the broker as ready, unless it is stopping or broken. Returns true if it was not ready before. */
    public synchronized boolean ready() {
        boolean hasChanged = !isFinal && !blockedReason.isEmpty();
        if (hasChanged) {
            blockedReason = "";
        }
        return hasChanged;
    }

    /** Marks the broker as not ready, for this reason. */
    synchronized void notReady(String reason) {
        if (!isFinal) {
            blockedReason = reason;
        }
    }

    /** Adopts the verdict. A broker does not become cut off after {@link #disconnecting}. */
    void updateIsolation(BrokerIsolationDetector verdict) {
        isCutOff = verdict.isCutOff() && (isCutOff || !isDisconnecting);
    }

    /**
     * Records that a stopping broker has ended its drain, and now closes its connections and its session itself. Until
     * then it may still lead partitions, so it must send its clients away if it is cut off.
     */
    void disconnecting() {
        isDisconnecting = true;
    }

    /** Returns true if this broker reaches no controller, although other brokers may have one. */
    public boolean isCutOff() {
        return isCutOff;
    }

    /** Marks the broker as permanently not ready, because it is stopping. */
    public synchronized void stopping() {
        blockedReason = "stopping";
        isFinal = true;
        isStopping = true;
    }

    boolean isStopping() {
        return isStopping;
    }

    /** Marks the broker as permanently unhealthy and not ready. */
    synchronized void broken(String reason) {
        fault = reason;
        blockedReason = reason;
        isFinal = true;
    }

    public HealthAndMetricsEndpoints.State health() {
        String now = isBlocked() ? verdicts().collect(Collectors.joining("; ")) : fault;
        return new HealthAndMetricsEndpoints.State(
                now.isEmpty(), now.isEmpty() ? "broker " + broker + " is up" + notesSuffix() : now, Set.of());
    }

    /** Returns the result of {@link #readiness} without building its message, which is costly. */
    public boolean isReady() {
        return blockedReason.isEmpty() && voterBlockedReason.get().isEmpty() && !isSick();
    }

    public HealthAndMetricsEndpoints.State readiness() {
        String now = blockedReason;
        if (now.isEmpty()) {
            now = isSick() ? verdicts().collect(Collectors.joining("; ")) : voterBlockedReason.get();
        } else if (!isFinal) {
            String missing = quorumMissing.get();
            now = (isRecovering ? RECOVERING : now) + (missing.isEmpty() ? "" : ": " + missing);
            Set<StartupWaitReason> waits = new HashSet<>(quorumWaits.get());
            if (isRecovering) {
                waits.add(StartupWaitReason.LOG_RECOVERY);
            }
            return new HealthAndMetricsEndpoints.State(false, now, waits);
        }
        return new HealthAndMetricsEndpoints.State(
                now.isEmpty(), now.isEmpty() ? "broker " + broker + " is ready" + notesSuffix() : now, Set.of());
    }

    /**
     * Returns whether a rolling restart may continue with the next broker, which requires that this one has been ready
     * with its replicas in sync. After that, it fails only while this broker makes another stop unsafe. A controller
     * election must not take all brokers out of a load balancer, because their leaders still serve.
     */
    public HealthAndMetricsEndpoints.State inSyncReadiness() {
        if (!hasBeenInSync || isFinal) {
            HealthAndMetricsEndpoints.State plain = readiness();
            if (!plain.isFine()) {
                return plain;
            }
            String behind = lagging.get();
            if (!behind.isEmpty()) {
                return new HealthAndMetricsEndpoints.State(false, behind, Set.of());
            }
            hasBeenInSync = true;
        }
        String why = isCutOff ? "cut off from its cluster" : stopBlockedReason.get();
        if (!why.isEmpty()) {
            return new HealthAndMetricsEndpoints.State(false, why, Set.of());
        }
        return new HealthAndMetricsEndpoints.State(
                true, "broker " + broker + " has caught up since its start" + notesSuffix(), Set.of());
    }

    /**
     * Returns true if the controller excludes this broker from leaderships and ISRs because a network thread is
     * blocked.
     */
    public boolean isBlocked() {
        return registration.get().stream()
                .flatMap(own -> own.verdicts().stream())
                .anyMatch(verdict -> verdict.kind() == HealthVerdict.Kind.STALLED_LOOP
                        && verdict.stage() == HealthVerdict.Stage.EXCLUDED);
    }

    /** A broker that has a healthy log directory left, or is on probation, still serves. */
    private boolean isSick() {
        return registration
                .get()
                .filter(own -> own.fitness(DirectoryId.UNASSIGNED).isWorseThan(ReplicaHealthLevel.ON_PROBATION))
                .isPresent();
    }

    private Stream<String> verdicts() {
        return registration.get().stream()
                .flatMap(own -> own.verdicts().stream())
                .map(verdict -> verdict.describe(broker));
    }

    private String notesSuffix() {
        String now = Stream.concat(verdicts(), Stream.of(note.get()))
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
        return now.isEmpty() ? "" : "; " + now;
    }
}
