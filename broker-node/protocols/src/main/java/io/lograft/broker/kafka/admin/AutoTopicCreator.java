package io.lograft.broker.kafka.admin;

import io.lograft.access.Operation;
import io.lograft.access.Quota;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.service.TopicAdminService;
import io.lograft.broker.service.TopicCommandBatch;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.control.DeletedTopicNames;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import io.lograft.model.ReplacedNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates missing topics that Kafka clients request metadata for, if {@code auto.create.topics.enable} is set.
 * Thread-safe.
 */
public final class AutoTopicCreator {
    private static final Logger LOG = LoggerFactory.getLogger(AutoTopicCreator.class);
    /** The most concurrent creations. Further topics are created when their clients retry. */
    private static final int IN_FLIGHT_MAX = 1_000;

    private static final int REPORTED_MAX = 1_000;
    private static final Set<ErrorCode> REFUSALS =
            Set.of(ErrorCode.POLICY_VIOLATION, ErrorCode.TOPIC_READ_ONLY, ErrorCode.NOT_ENOUGH_REPLICAS);

    private final TopicAdminService changes;
    private final MetadataCommandBatchFactory batches;
    private final boolean isAutomatic;
    private final Set<String> inFlight = ConcurrentHashMap.newKeySet();
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    /** {@code isAutomatic}: {@code auto.create.topics.enable}. */
    public AutoTopicCreator(TopicAdminService changes, MetadataCommandBatchFactory batches, boolean isAutomatic) {
        this.batches = batches;
        this.changes = changes;
        this.isAutomatic = isAutomatic;
    }

    /**
     * Starts creating the topics, and returns the error for each name. A topic that is being created gets
     * LEADER_NOT_AVAILABLE, so that the client retries.
     */
    public Map<String, Errors> autoCreate(Caller caller, List<String> names) {
        TopicCommandBatch batch = batches.begin(0);
        TopicAdminService together = changes.in(batch);
        Map<String, Errors> errors = new HashMap<>();
        names.forEach(name -> errors.put(name, autoCreate(caller, name, together)));
        batch.sendUpToTheLimit();
        return errors;
    }

    private Errors autoCreate(Caller caller, String name, TopicAdminService together) {
        if (TopicNameAndConfigValidator.checkName(name).isPresent()) {
            return Errors.INVALID_TOPIC_EXCEPTION;
        }
        if (!isAutomatic
                || ReplacedNames.isReplaced(name)
                || InternalTopic.named(name).isPresent()) {
            return Errors.UNKNOWN_TOPIC_OR_PARTITION;
        }
        if (caller.authorize(Operation.CREATE, Resource.topic(name)).isPresent()) {
            return Errors.TOPIC_AUTHORIZATION_FAILED;
        }
        if (!changes.isMetadataUnconfirmed()
                && inFlight.size() < IN_FLIGHT_MAX
                && caller.delayMs(Quota.Kind.CONTROLLER_MUTATION_RATE) == 0
                && inFlight.add(name)) {
            caller.charge(Quota.Kind.CONTROLLER_MUTATION_RATE, 1);
            CompletableFuture<MetadataCommandReply> created = together.createAutomatically(name);
            // A policy, a limit, a mirror, a deleted topic and a lack of brokers refuse before the batch is sent.
            if (created.state() == Future.State.SUCCESS
                    && REFUSALS.contains(created.resultNow().error())) {
                inFlight.remove(name);
                return refused(name, created.resultNow());
            }
            created.whenComplete((reply, failure) -> {
                inFlight.remove(name);
                if (failure != null || (!reply.isOk() && reply.error() != ErrorCode.BUSY)) {
                    LOG.warn(
                            "topic {} was not created automatically: {}",
                            name,
                            failure == null ? reply.message() : failure.getMessage());
                }
            });
        }
        return Errors.LEADER_NOT_AVAILABLE;
    }

    /**
     * Logs the cause, because Kafka's response has no message. Each topic is logged once, although its client
     * keeps retrying.
     */
    private Errors refused(String name, MetadataCommandReply refusal) {
        if (reported.size() >= REPORTED_MAX) {
            reported.clear();
        }
        if (reported.add(name)) {
            LOG.warn("a topic was not created automatically: {}", refusal.message());
        }
        if (refusal.error() == ErrorCode.NOT_ENOUGH_REPLICAS) {
            return Errors.LEADER_NOT_AVAILABLE;
        }
        // Only after this code does a client keep asking, and so notice a restore or a mirror's copy.
        return refusal.error() == ErrorCode.TOPIC_READ_ONLY || refusal.equals(DeletedTopicNames.refusal(name))
                ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                : Errors.POLICY_VIOLATION;
    }
}
