package io.lograft.broker.access;

import io.lograft.access.Names;
import io.lograft.access.Operation;
import io.lograft.access.Quota;
import io.lograft.access.Resource;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import io.lograft.record.BatchHeader;
import io.lograft.record.NamedProducerId;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The sender of a request, with its rights and quotas. The methods named refusal are for what is asked for by name, and
 * are audited.
 *
 * @param request its kind, for the audit
 * @param isCharged another broker has counted it for quotas already
 */
public record Caller(Gatekeeper gatekeeper, Identity identity, String clientId, String request, boolean isCharged) {
    private static final double NANOS_PER_PERCENT = 1e7;

    private boolean isJudged() {
        return gatekeeper.mode() != SecurityMode.OPEN && !identity.isBroker();
    }

    public boolean may(Operation operation, Resource resource) {
        return gatekeeper.may(identity, operation, resource);
    }

    public boolean maySee(String topic) {
        return may(Operation.DESCRIBE, Resource.topic(topic));
    }

    /** A topic that is gone is for those who may see all. */
    public boolean maySee(TopicId topic) {
        return maySee(gatekeeper.image().topic(topic).map(TopicImage::name).orElse(Names.ANY));
    }

    public boolean maySeeGroup(String group) {
        return may(Operation.DESCRIBE, Resource.CLUSTER) || may(Operation.DESCRIBE, Resource.group(group));
    }

    public Optional<Refusal> refusal(Operation operation, Resource resource) {
        return refusal(operation, resource, () -> "");
    }

    /** The same, with details of the change for the audit log. A broker is never refused, but is audited too. */
    public Optional<Refusal> refusal(Operation operation, Resource resource, Supplier<String> details) {
        return gatekeeper.mode() == SecurityMode.OPEN
                ? Optional.empty()
                : gatekeeper.judge(identity, operation, resource, request, details);
    }

    /**
     * An id without a name cannot be judged. It is refused, as its topic could appear before the request is served. A
     * refusal names the topic only to a caller who may see it.
     */
    public Optional<Refusal> refusal(Operation operation, TopicId topic) {
        if (gatekeeper.mode() == SecurityMode.OPEN) {
            return Optional.empty();
        }
        Optional<TopicImage> known = gatekeeper.image().topic(topic);
        if (known.isEmpty()) {
            return isJudged()
                    ? Optional.of(new Refusal(ErrorCode.UNKNOWN_TOPIC, "no topic has the id " + topic))
                    : Optional.empty();
        }
        String name = known.get().name();
        return refusal(operation, Resource.topic(name))
                .map(why -> !why.code().isDenial() || maySee(name)
                        ? why
                        : new Refusal(
                                why.code(),
                                identity.principal() + " from " + identity.host() + " may not " + operation.word()
                                        + " the topic with the id " + topic));
    }

    /** A producer that writes under another's name can raise its sequence, and so silence it. */
    public Optional<Refusal> refusalToWriteAs(long producerId) {
        return isJudged() && NamedProducerId.isNamed(producerId)
                ? gatekeeper.rights().reservedProducer(producerId).flatMap(name -> refusal(Operation.WRITE, name))
                : Optional.empty();
    }

    /** The same for the producer of a batch that is not checked yet. */
    public Optional<Refusal> refusalToWriteAs(ByteBuffer batch) {
        return batch.remaining() < BatchHeader.PRODUCER_ID_POSITION + Long.BYTES
                ? Optional.empty()
                : refusalToWriteAs(batch.getLong(batch.position() + BatchHeader.PRODUCER_ID_POSITION));
    }

    /**
     * The identity that a group keeps beside a member's pattern, so that it matches only the topics that the member may
     * read.
     */
    public String readerOf(String pattern) {
        boolean isKept =
                isJudged() && !pattern.isEmpty() && gatekeeper.image().metadataVersion() >= MetadataVersion.ACCESS;
        return isKept ? identity.text() : "";
    }

    /** Empty for no limit. */
    public Optional<Quota> quota(Quota.Kind kind) {
        return identity.isBroker() || isCharged
                ? Optional.empty()
                : gatekeeper.rights().quota(kind, identity.name(), clientId);
    }

    public void charge(Quota.Kind kind, double amount) {
        quota(kind)
                .ifPresent(quota -> gatekeeper
                        .buckets()
                        .charge(bucket(quota), amount, gatekeeper.clock().nowMs()));
    }

    public void chargeTime(long nanos) {
        charge(Quota.Kind.REQUEST_PERCENTAGE, nanos / NANOS_PER_PERCENT);
    }

    /** How long work of this kind has to wait; all work waits for request time. */
    public long delayMs(Quota.Kind kind) {
        return Math.max(debtMs(kind), debtMs(Quota.Kind.REQUEST_PERCENTAGE));
    }

    private long debtMs(Quota.Kind kind) {
        return quota(kind)
                .map(quota -> gatekeeper
                        .buckets()
                        .delayMs(bucket(quota), gatekeeper.clock().nowMs()))
                .orElse(0L);
    }

    private Buckets.Key bucket(Quota quota) {
        return Buckets.Key.of(quota, identity.name(), clientId);
    }
}
