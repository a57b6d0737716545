package io.lograft.broker.access;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.usage.ClientUsageTracker;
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
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Authorizes requests of all protocols against the current {@link AclEvaluator}, according to the broker's security
 * mode, and writes the audit log. Also holds the quota buckets and the client metrics. Thread-safe.
 */
public final class BrokerAuthorizer {
    /** How often open streams and connections are reauthorized. */
    public static final long RECHECK_INTERVAL_MS = 250;

    private static final Failure NO_METADATA =
            new Failure(ErrorCode.UNAVAILABLE, "this broker has reached no controller yet, and knows no users or ACLs");
    private static final int HELD_BYTES_MAX = 24 << 20;
    private static final int CACHED_DECISIONS_MAX = 20_000;
    private static final int NAME_LENGTH_MAX = 255;
    private static final int ANONYMOUS_HOSTS_MAX = 100;
    private static final long ANONYMOUS_MS = 10_000;

    private record AccessAttempt(CallerIdentity who, Operation operation, Resource resource) {}

    /**
     * The ACLs of one image, with a cache of allowed accesses so that a batch costs one lookup. An entry lasts until
     * the ACLs change or its next audit line is due.
     */
    private record AclCache(ClusterImage image, AclEvaluator acls, Map<AccessAttempt, Long> allowedUntilMs) {}

    private final SecurityMode mode;
    private final Set<String> superUsers;
    private final Supplier<ClusterImage> image;
    private final AuditLogger audit;
    private final Clock clock;
    private final QuotaTokenBuckets buckets = new QuotaTokenBuckets();
    private final Map<String, Long> anonymousMs = new ConcurrentHashMap<>();
    private final LongAdder throttledMs = new LongAdder();
    private final Semaphore heldBytes = new Semaphore(HELD_BYTES_MAX);
    private final RequestMeters requests = new RequestMeters();
    private final ClientUsageTracker clients;
    private volatile AclCache cache;
    private volatile BooleanSupplier hasAcceptedMetadata = () -> true;

    public BrokerAuthorizer(
            SecurityMode mode,
            Set<String> superUsers,
            Supplier<ClusterImage> image,
            AuditSink auditLines,
            Clock clock) {
        this.mode = mode;
        this.superUsers = superUsers;
        this.image = image;
        this.audit = new AuditLogger(auditLines, clock);
        this.clock = clock;
        this.clients = new ClientUsageTracker(clock.nowMs(), clock::wallMs);
        this.cache = newCache(ClusterImage.empty());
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

    public AuditLogger audit() {
        return audit;
    }

    public Clock clock() {
        return clock;
    }

    /** Returns the current ACLs. The instance changes only when an access entry does. */
    public AclEvaluator acls() {
        return cache().acls();
    }

    private AclCache cache() {
        AclCache last = cache;
        return last.image().sharesAccessWith(image.get()) ? last : refreshCache();
    }

    private synchronized AclCache refreshCache() {
        ClusterImage now = image.get();
        if (!cache.image().sharesAccessWith(now)) {
            cache = newCache(now);
        }
        return cache;
    }

    private AclCache newCache(ClusterImage now) {
        return new AclCache(now, new AclEvaluator(now.access().values(), superUsers), new ConcurrentHashMap<>());
    }

    /** Returns a retriable failure until the first metadata has arrived. Clients would not retry after a denial. */
    public Optional<Failure> lackOfMetadata() {
        return lackOfMetadata(image.get());
    }

    /** Makes {@link #checkStarted} also wait until the broker has found the metadata to be no older than its logs. */
    public void awaitAcceptedMetadata(BooleanSupplier source) {
        hasAcceptedMetadata = source;
    }

    /** Returns a retriable failure while this broker may answer only the calls that show why it is not ready. */
    public Optional<Failure> checkStarted() {
        if (lackOfMetadata().isPresent()) {
            return Optional.of(
                    new Failure(ErrorCode.UNAVAILABLE, "this broker is starting, and has reached no controller yet"));
        }
        return hasAcceptedMetadata.getAsBoolean()
                ? Optional.empty()
                : Optional.of(new Failure(ErrorCode.UNAVAILABLE, "this broker is starting, and still checks its logs"));
    }

    /** Returns a retriable failure if this image is still empty. */
    public static Optional<Failure> lackOfMetadata(ClusterImage image) {
        return image.index() == 0 ? Optional.of(NO_METADATA) : Optional.empty();
    }

    /**
     * Returns a failure if the client may not be served at all, for example because it is blocked or its token has
     * expired. Called for each request, and periodically for open streams and connections.
     */
    public Optional<Failure> checkCredentials(CallerIdentity who) {
        if (mode == SecurityMode.OPEN || who.isBroker()) {
            return Optional.empty();
        }
        if (who.isAnonymous()) {
            return checkAnonymous(who.host());
        }
        AclEvaluator acls = acls();
        if (acls.isBlocked(who)) {
            return Optional.of(Failure.unauthenticated(who.principal() + " is blocked"));
        }
        if (who.expiresMs() <= clock.wallMs()) {
            return Optional.of(Failure.unauthenticated(
                    "the token of " + who.principal() + " expired at " + Instant.ofEpochMilli(who.expiresMs())));
        }
        if (who.password()
                .filter(used -> !acls.passwords(who.name()).contains(used))
                .isPresent()) {
            return Optional.of(
                    Failure.unauthenticated("the password of " + who.principal() + " was changed or removed"));
        }
        return isEnforcing() && !acls.isSuperUser(who) ? lackOfMetadata() : Optional.empty();
    }

    private Optional<Failure> checkAnonymous(String host) {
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

    /** Checks a permission without auditing it, to filter listings and pattern matches. */
    public boolean may(CallerIdentity who, Operation operation, Resource resource) {
        return !isEnforcing() || acls().decide(who, operation, resource).isAllowed();
    }

    /** Checks a copy between topics without auditing it; see {@link AclEvaluator#mayKeepCopying}. */
    public boolean mayKeepCopying(CallerIdentity stored, String source, String target) {
        return !isEnforcing() || acls().mayKeepCopying(stored, source, target);
    }

    /**
     * Authorizes and audits an operation, and returns a failure if it is denied. The details are evaluated only for a
     * change.
     */
    Optional<Failure> authorize(
            CallerIdentity who, Operation operation, Resource resource, String request, Supplier<String> details) {
        boolean isDescribe = operation == Operation.DESCRIBE || operation == Operation.DESCRIBE_CONFIGS;
        if (isEnforcing() && !isDescribe && !who.isBroker() && lackOfMetadata().isPresent()) {
            // A super user may use describe calls to find out why there is no metadata, but nothing else, as it may
            // have been blocked.
            return Optional.of(NO_METADATA);
        }
        AclCache now = cache();
        AccessAttempt use = new AccessAttempt(who, operation, resource);
        long nowMs = clock.nowMs();
        if (nowMs < now.allowedUntilMs().getOrDefault(use, nowMs)) {
            return Optional.empty();
        }
        AclEvaluator.AclDecision decision = now.acls().decide(who, operation, resource);
        boolean isChange = !isDescribe && operation != Operation.READ && operation != Operation.WRITE;
        AuditLogger.Event event = event(decision, isChange);
        if (!isDescribe || !decision.isAllowed()) {
            List<String> fields = new ArrayList<>(List.of(
                    "request",
                    request,
                    "operation",
                    operation.word(),
                    "resource",
                    resource.toString(),
                    "reason",
                    decision.reason()));
            String changeDetails = isChange ? details.get() : "";
            if (!changeDetails.isEmpty()) {
                fields.addAll(List.of("details", changeDetails));
            }
            audit.write(event, who, fields.toArray(String[]::new));
        }
        if (event == AuditLogger.Event.DENIED) {
            return Optional.of(denial(use, decision));
        }
        if (!isChange
                && now.allowedUntilMs().size() < CACHED_DECISIONS_MAX
                && resource.name().length() <= NAME_LENGTH_MAX) {
            now.allowedUntilMs().put(use, clock.nowMs() + event.quietMs());
        }
        return Optional.empty();
    }

    private AuditLogger.Event event(AclEvaluator.AclDecision decision, boolean isChange) {
        if (decision.isAllowed()) {
            return isChange ? AuditLogger.Event.CHANGE : AuditLogger.Event.USED;
        }
        return isEnforcing() ? AuditLogger.Event.DENIED : AuditLogger.Event.WOULD_DENY;
    }

    private static Failure denial(AccessAttempt use, AclEvaluator.AclDecision decision) {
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
                        + AuditLogger.shortened(use.resource().toString()) + ": "
                        + (decision.rule().isPresent() ? "an ACL denies it" : decision.reason()));
    }

    /** Returns the memory budget of throttled requests, which keeps them from using up the memory of all others. */
    public Semaphore heldBytes() {
        return heldBytes;
    }

    /** Returns the request metrics by request type. */
    public RequestMeters requests() {
        return requests;
    }

    /** Returns the request metrics by client. */
    public ClientUsageTracker clients() {
        return clients;
    }

    QuotaTokenBuckets buckets() {
        return buckets;
    }

    /** Adds to the total time for which clients were throttled. */
    public void throttled(long ms) {
        throttledMs.add(ms);
    }

    public double throttledSeconds() {
        return throttledMs.sum() / 1_000.0;
    }

    /** Returns the hosts of recent anonymous clients, which {@link SecurityMode#REQUIRED} would reject. */
    public List<String> anonymousHosts() {
        return anonymousMs.keySet().stream().sorted().toList();
    }

    /** Removes expired entries, and updates the clients' rates. Call every second. */
    public void tick() {
        long nowMs = clock.nowMs();
        buckets.removeFull(nowMs);
        clients.sample(nowMs);
        audit.endRound();
        cache.allowedUntilMs().values().removeIf(untilMs -> untilMs <= nowMs);
        anonymousMs.values().removeIf(seenMs -> seenMs < nowMs - ANONYMOUS_MS);
    }
}
