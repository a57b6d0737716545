package io.lograft.broker.access;

import io.lograft.access.Names;
import io.lograft.access.Operation;
import io.lograft.access.Quota;
import io.lograft.access.Resource;
import io.lograft.broker.usage.ClientConnectionUsageMeter;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicId;
import io.lograft.record.BatchHeader;
import io.lograft.record.NamedProducerId;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The authenticated sender of a request, with methods to check its permissions and charge its quotas. Use the
 * {@link #authorize} methods for resources that the request names explicitly. Unlike the {@code may} methods, they are
 * audited.
 *
 * @param request the request type, for the audit log
 * @param isCharged whether another broker has already charged the request to the quotas
 * @param meter records the client's traffic
 */
public record Caller(
        BrokerAuthorizer authorizer,
        CallerIdentity identity,
        String clientId,
        String request,
        boolean isCharged,
        ClientConnectionUsageMeter meter) {
    private static final double NANOS_PER_PERCENT = 1e7;

    /** A caller whose traffic is not counted. */
    public static Caller uncounted(
            BrokerAuthorizer authorizer, CallerIdentity identity, String clientId, String request, boolean isCharged) {
        return new Caller(authorizer, identity, clientId, request, isCharged, ClientConnectionUsageMeter.UNCOUNTED);
    }

    private boolean isSubjectToAcls() {
        return authorizer.mode() != SecurityMode.OPEN && !identity.isBroker();
    }

    public boolean may(Operation operation, Resource resource) {
        return authorizer.may(identity, operation, resource);
    }

    public boolean maySee(String topic) {
        return may(Operation.DESCRIBE, Resource.topic(topic));
    }

    /**
     * Returns whether the caller may describe the topic. A deleted topic is visible only to callers who may see all
     * topics.
     */
    public boolean maySee(TopicId topic) {
        return maySee(authorizer.image().topic(topic).map(TopicImage::name).orElse(Names.ANY));
    }

    public boolean maySeeGroup(String group) {
        return may(Operation.DESCRIBE, Resource.CLUSTER) || may(Operation.DESCRIBE, Resource.group(group));
    }

    public Optional<Failure> authorizeWrite(String topic) {
        return authorize(Operation.WRITE, Resource.topic(topic));
    }

    public Optional<Failure> authorize(Operation operation, Resource resource) {
        return authorize(operation, resource, () -> "");
    }

    /**
     * Returns a failure if the operation is denied, and gives the audit log the details of a change. A broker is never
     * denied, but is audited too.
     */
    public Optional<Failure> authorize(Operation operation, Resource resource, Supplier<String> details) {
        return authorizer.mode() == SecurityMode.OPEN
                ? Optional.empty()
                : authorizer.authorize(identity, operation, resource, request, details);
    }

    /**
     * Authorizes an operation on a topic id. An unknown id is rejected, because its topic could appear before the
     * request is served. The failure names the topic only to a caller who may see it.
     */
    public Optional<Failure> authorize(Operation operation, TopicId topic) {
        if (authorizer.mode() == SecurityMode.OPEN) {
            return Optional.empty();
        }
        Optional<TopicImage> known = authorizer.image().topic(topic);
        if (known.isEmpty()) {
            return isSubjectToAcls()
                    ? Optional.of(new Failure(ErrorCode.UNKNOWN_TOPIC, "no topic has the id " + topic))
                    : Optional.empty();
        }
        String name = known.get().name();
        return authorize(operation, Resource.topic(name))
                .map(why -> !why.code().isDenial() || maySee(name)
                        ? why
                        : Failure.ofHiddenTopic(
                                why.code(),
                                identity.principal() + " from " + identity.host() + " may not " + operation.word(),
                                topic));
    }

    /** Authorizes writing under this producer name; see {@link NamedProducerAcls}. */
    public Optional<Failure> authorizeProducer(String producerName) {
        return isSubjectToAcls()
                ? authorizer
                        .acls()
                        .producerNames()
                        .guarding(identity, producerName)
                        .flatMap(name -> authorize(Operation.WRITE, name))
                : Optional.empty();
    }

    /**
     * Authorizes the named producer, if any, of a batch that is not validated yet.
     *
     * @param producerName empty if the client sent none with the batch
     */
    public Optional<Failure> authorizeProducer(ByteBuffer batch, String producerName) {
        if (!isSubjectToAcls() || batch.remaining() < BatchHeader.PRODUCER_ID_POSITION + Long.BYTES) {
            return Optional.empty();
        }
        long producerId = batch.getLong(batch.position() + BatchHeader.PRODUCER_ID_POSITION);
        if (!NamedProducerId.isNamed(producerId)) {
            return Optional.empty();
        }
        if (producerName.isEmpty()) {
            return authorizer
                    .acls()
                    .producerNames()
                    .guarding(identity, producerId)
                    .flatMap(name -> authorize(Operation.WRITE, name));
        }
        return NamedProducerId.of(producerName) == producerId
                ? authorizeProducer(producerName)
                : Optional.of(new Failure(
                        ErrorCode.INVALID_REQUEST, "the batch's producer id is not that of its producer_name"));
    }

    /** The user under whom the sequences of this caller's named producers are kept. Empty for a caller who is no user. */
    public Optional<String> producerUser() {
        return identity.isAnonymous() || identity.isBroker() ? Optional.empty() : Optional.of(identity.name());
    }

    /**
     * The identity that a group keeps beside a member's pattern, so that it matches only the topics that the member may
     * describe. Each heartbeat replaces it, so it follows the member's token.
     */
    public String patternReader() {
        return isSubjectToAcls() ? storedIdentity().text() : "";
    }

    /** Returns the identity to store for later decisions. Of its groups it keeps those that have a role. */
    public CallerIdentity storedIdentity() {
        return identity.with(identity.groups().only(authorizer.acls().roles()::hasAnyRole));
    }

    /** Returns the quota that applies, or empty if there is no limit. */
    public Optional<Quota> quota(Quota.Kind kind) {
        return identity.isBroker() || isCharged
                ? Optional.empty()
                : authorizer.acls().quota(kind, identity.name(), clientId);
    }

    public void charge(Quota.Kind kind, double amount) {
        quota(kind)
                .ifPresent(quota -> authorizer
                        .buckets()
                        .charge(bucket(quota), amount, authorizer.clock().nowMs()));
    }

    /** Records the time for which the caller is throttled. */
    public void throttled(long ms) {
        authorizer.throttled(ms);
        meter.throttled(ms);
    }

    public void chargeTime(long nanos) {
        charge(Quota.Kind.REQUEST_PERCENTAGE, nanos / NANOS_PER_PERCENT);
    }

    /** Returns the throttle time for work of this kind. The request-time quota applies to all kinds. */
    public long delayMs(Quota.Kind kind) {
        return Math.max(debtMs(kind), debtMs(Quota.Kind.REQUEST_PERCENTAGE));
    }

    private long debtMs(Quota.Kind kind) {
        return quota(kind)
                .map(quota -> authorizer
                        .buckets()
                        .delayMs(bucket(quota), authorizer.clock().nowMs()))
                .orElse(0L);
    }

    private QuotaTokenBuckets.Key bucket(Quota quota) {
        return QuotaTokenBuckets.Key.of(quota, identity.name(), clientId);
    }
}
