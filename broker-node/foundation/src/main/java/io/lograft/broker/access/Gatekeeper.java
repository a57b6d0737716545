package io.lograft.broker.access;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.usage.ClientLedger;
import io.lograft.broker.usage.RequestMeters;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * Applies the newest {@link Rights} as the broker's mode demands, and has the audit told. Safe for use by several
 * threads.
 */
public final class Gatekeeper {
    /** How often open streams and connections are judged again. */
    public static final long LOOK_MS = 250;

    private static final Failure NO_METADATA =
            new Failure(ErrorCode.UNAVAILABLE, "this broker has reached no controller yet, and knows no users or ACLs");
    private static final int HELD_BYTES_MAX = 24 << 20;
    private static final int REMEMBERED_MAX = 20_000;
    private static final int NAME_LENGTH_MAX = 255;
    private static final int ANONYMOUS_HOSTS_MAX = 100;
    private static final long ANONYMOUS_MS = 10_000;

    private record Use(Identity who, Operation operation, Resource resource) {}

    /**
     * Allowed uses are cached, so that a batch costs one look-up: until rights change, or the next audit line is due.
     */
    private record Known(ClusterImage image, Rights rights, Map<Use, Long> passesUntilMs) {}

    private final SecurityMode mode;
    private final Set<String> superUsers;
    private final Supplier<ClusterImage> image;
    private final Audit audit;
    private final Clock clock;
    private final Buckets buckets = new Buckets();
    private final Map<String, Long> anonymousMs = new ConcurrentHashMap<>();
    private final LongAdder throttledMs = new LongAdder();
    private final Semaphore heldBytes = new Semaphore(HELD_BYTES_MAX);
    private final RequestMeters requests = new RequestMeters();
    private final ClientLedger clients;
    private volatile Known known;

    public Gatekeeper(
            SecurityMode mode,
            Set<String> superUsers,
            Supplier<ClusterImage> image,
            AuditSink auditLines,
            Clock clock) {
        this.mode = mode;
        this.superUsers = superUsers;
        this.image = image;
        this.audit = new Audit(auditLines, clock);
        this.clock = clock;
        this.clients = new ClientLedger(clock.nowMs(), clock::wallMs);
        this.known = knownOf(ClusterImage.empty());
    }

    public SecurityMode mode() {
        return mode;
    }

    public boolean isEnforcing() {
        return mode == SecurityMode.REQUIRED;
    }

    public ClusterImage image() {
        return image.get();
    }

    public Audit audit() {
        return audit;
    }

    public Clock clock() {
        return clock;
    }

    /** The same object until an entry changes. */
    public Rights rights() {
        return known().rights();
    }

    private Known known() {
        Known last = known;
        return last.image().sharesAccessWith(image.get()) ? last : learn();
    }

    private synchronized Known learn() {
        ClusterImage now = image.get();
        if (!known.image().sharesAccessWith(now)) {
            known = knownOf(now);
        }
        return known;
    }

    private Known knownOf(ClusterImage now) {
        return new Known(now, new Rights(now.access().values(), superUsers), new ConcurrentHashMap<>());
    }

    /** Present until the first metadata have come; clients try again then, which they would not after a denial. */
    public Optional<Failure> lackOfMetadata() {
        return lackOfMetadata(image.get());
    }

    /** The same for this image. */
    public static Optional<Failure> lackOfMetadata(ClusterImage image) {
        return image.index() == 0 ? Optional.of(NO_METADATA) : Optional.empty();
    }

    /**
     * The reason why a client is not served at all, or not any longer. Asked at each request, and again for all that
     * stays open.
     */
    public Optional<Failure> refusalOf(Identity who) {
        if (mode == SecurityMode.OPEN || who.isBroker()) {
            return Optional.empty();
        }
        if (who.isAnonymous()) {
            return refusalOfAnonymous(who.host());
        }
        Rights rights = rights();
        if (rights.isBlocked(who)) {
            return Optional.of(Failure.unauthenticated(who.principal() + " is blocked"));
        }
        if (who.expiresMs() <= clock.wallMs()) {
            return Optional.of(Failure.unauthenticated(
                    "the token of " + who.principal() + " expired at " + Instant.ofEpochMilli(who.expiresMs())));
        }
        if (who.password()
                .filter(used -> !rights.passwords(who.name()).contains(used))
                .isPresent()) {
            return Optional.of(
                    Failure.unauthenticated("the password of " + who.principal() + " was changed or removed"));
        }
        return isEnforcing() && !rights.isSuperUser(who) ? lackOfMetadata() : Optional.empty();
    }

    private Optional<Failure> refusalOfAnonymous(String host) {
        if (isEnforcing()) {
            return Optional.of(Failure.unauthenticated("this cluster needs TLS and a certificate, password or token")
                    .withRemedy(Failure.Remedy.PROVIDE_CREDENTIALS)
                    .withAdvice("pass the client's files with --security DIR or LOGRAFT_SECURITY"));
        }
        if (anonymousMs.size() < ANONYMOUS_HOSTS_MAX) {
            anonymousMs.put(host, clock.nowMs());
        }
        return Optional.empty();
    }

    /** For what a list shows or a pattern matches; the audit hears nothing. */
    public boolean may(Identity who, Operation operation, Resource resource) {
        return !isEnforcing() || rights().decide(who, operation, resource).isAllowed();
    }

    /** The details say what a change does; they are asked for only if the line is about one. */
    Optional<Failure> judge(
            Identity who, Operation operation, Resource resource, String request, Supplier<String> details) {
        boolean isLook = operation == Operation.DESCRIBE || operation == Operation.DESCRIBE_CONFIGS;
        if (isEnforcing() && !isLook && !who.isBroker() && lackOfMetadata().isPresent()) {
            // A super user may look why there are none, but may have been blocked.
            return Optional.of(NO_METADATA);
        }
        Known now = known();
        Use use = new Use(who, operation, resource);
        long nowMs = clock.nowMs();
        if (nowMs < now.passesUntilMs().getOrDefault(use, nowMs)) {
            return Optional.empty();
        }
        Rights.Verdict verdict = now.rights().decide(who, operation, resource);
        boolean isChange = !isLook && operation != Operation.READ && operation != Operation.WRITE;
        Audit.Event event = event(verdict, isChange);
        if (!isLook || !verdict.isAllowed()) {
            List<String> fields = new ArrayList<>(List.of(
                    "request",
                    request,
                    "operation",
                    operation.word(),
                    "resource",
                    resource.toString(),
                    "reason",
                    verdict.reason()));
            String asked = isChange ? details.get() : "";
            if (!asked.isEmpty()) {
                fields.addAll(List.of("details", asked));
            }
            audit.write(event, who, fields.toArray(String[]::new));
        }
        if (event == Audit.Event.DENIED) {
            return Optional.of(denial(use, verdict));
        }
        if (!isChange
                && now.passesUntilMs().size() < REMEMBERED_MAX
                && resource.name().length() <= NAME_LENGTH_MAX) {
            now.passesUntilMs().put(use, clock.nowMs() + event.quietMs());
        }
        return Optional.empty();
    }

    private Audit.Event event(Rights.Verdict verdict, boolean isChange) {
        if (verdict.isAllowed()) {
            return isChange ? Audit.Event.CHANGE : Audit.Event.USED;
        }
        return isEnforcing() ? Audit.Event.DENIED : Audit.Event.WOULD_DENY;
    }

    private static Failure denial(Use use, Rights.Verdict verdict) {
        ErrorCode code = switch (use.resource().type()) {
            case TOPIC -> ErrorCode.TOPIC_AUTHORIZATION_FAILED;
            case GROUP -> ErrorCode.GROUP_AUTHORIZATION_FAILED;
            case CLUSTER -> ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
            case TRANSACTIONAL_ID -> ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
            case SUBJECT -> ErrorCode.SUBJECT_AUTHORIZATION_FAILED;
        };
        return new Failure(
                code,
                use.who().principal() + " from " + use.who().host() + " may not "
                        + use.operation().word() + " "
                        + Audit.shortened(use.resource().toString()) + ": "
                        + (verdict.rule().isPresent() ? "an ACL denies it" : verdict.reason()));
    }

    /** The room for requests that wait for a quota, which must not take the memory of all others. */
    public Semaphore heldBytes() {
        return heldBytes;
    }

    /** What was asked of this broker, by kind of request. */
    public RequestMeters requests() {
        return requests;
    }

    /** The same by client. */
    public ClientLedger clients() {
        return clients;
    }

    Buckets buckets() {
        return buckets;
    }

    /** A client is kept waiting so long for its quota. */
    public void throttled(long ms) {
        throttledMs.add(ms);
    }

    public double throttledSeconds() {
        return throttledMs.sum() / 1_000.0;
    }

    /**
     * The hosts that were served without an identity of late, and would be shut out by {@link SecurityMode#REQUIRED}.
     */
    public List<String> anonymousHosts() {
        return anonymousMs.keySet().stream().sorted().toList();
    }

    /** Drops what counts no longer, and updates the clients' rates; to be called every second. */
    public void tidy() {
        long nowMs = clock.nowMs();
        buckets.forgetFull(nowMs);
        clients.sample(nowMs);
        audit.endRound();
        known.passesUntilMs().values().removeIf(untilMs -> untilMs <= nowMs);
        anonymousMs.values().removeIf(seenMs -> seenMs < nowMs - ANONYMOUS_MS);
    }
}
