package io.lograft.broker.kafka.connection;

import io.lograft.access.Quota;
import io.lograft.broker.access.ControllerMutationCosts;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Charges Kafka requests to their callers' quotas, and sets the throttle time in responses. The client then backs off
 * by itself instead of timing out.
 */
public final class KafkaQuotaCharger {
    private KafkaQuotaCharger() {}

    static Quota.Kind kind(ApiKeys api) {
        return switch (api) {
            case PRODUCE -> Quota.Kind.PRODUCER_BYTE_RATE;
            case FETCH, SHARE_FETCH -> Quota.Kind.CONSUMER_BYTE_RATE;
            case CREATE_TOPICS,
                    DELETE_TOPICS,
                    CREATE_PARTITIONS,
                    ALTER_CONFIGS,
                    INCREMENTAL_ALTER_CONFIGS,
                    ELECT_LEADERS,
                    ALTER_PARTITION_REASSIGNMENTS -> Quota.Kind.CONTROLLER_MUTATION_RATE;
            default -> Quota.Kind.REQUEST_PERCENTAGE;
        };
    }

    static int delayMs(KafkaRequestContext call) {
        return KafkaAuthenticator.REQUESTS.contains(call.api())
                ? 0
                : Math.clamp(call.caller().delayMs(kind(call.api())), 0, Integer.MAX_VALUE);
    }

    /**
     * Returns whether this is a throttled Produce request that expects a response. A client that disconnects will
     * resend it, so writing it would let the client evade its quota by reconnecting.
     */
    static boolean isThrottledWrite(KafkaRequestContext call) {
        return call.<ApiMessage>request() instanceof ProduceRequestData produce
                && produce.acks() != 0
                && delayMs(call) > 0;
    }

    /** Charges a request that is about to be served. A fetch charges its records itself. */
    public static void charge(KafkaRequestContext call, KafkaMetadataView cluster) {
        Quota.Kind kind = kind(call.api());
        Optional<Quota> quota = call.caller().quota(kind);
        if (quota.isPresent()
                || call.caller().quota(Quota.Kind.REQUEST_PERCENTAGE).isPresent()) {
            call.amend(response -> setThrottleTime(response, call));
        }
        if (quota.isEmpty() || kind == Quota.Kind.REQUEST_PERCENTAGE) {
            return;
        }
        if (call.<ApiMessage>request() instanceof FetchRequestData fetch) {
            // Clients ask for 50 MB at once, which a small quota would pay off for minutes.
            fetch.setMaxBytes((int) Math.min(fetch.maxBytes(), quota.get().value()));
        } else if (call.<ApiMessage>request() instanceof ShareFetchRequestData fetch) {
            fetch.setMaxBytes((int) Math.min(fetch.maxBytes(), quota.get().value()));
        } else {
            call.caller().charge(kind, cost(call, cluster));
        }
    }

    private static int cost(KafkaRequestContext call, KafkaMetadataView cluster) {
        return switch (call.<ApiMessage>request()) {
            case ProduceRequestData produce -> call.frameBytes();
            case CreateTopicsRequestData create ->
                create.topics().stream()
                        .mapToInt(topic -> ControllerMutationCosts.toCreate(
                                cluster.image().topic(topic.name()),
                                create.validateOnly()
                                        ? 1
                                        : Math.max(
                                                topic.numPartitions(),
                                                topic.assignments().size())))
                        .sum();
            case CreatePartitionsRequestData grow ->
                grow.topics().stream()
                        .mapToInt(topic ->
                                ControllerMutationCosts.toGrow(cluster.image().topic(topic.name()), topic.count()))
                        .sum();
            case DeleteTopicsRequestData delete ->
                Stream.concat(
                                delete.topicNames().stream().map(cluster.image()::topic),
                                delete.topics().stream().map(topic -> cluster.topic(topic.name(), topic.topicId())))
                        .mapToInt(ControllerMutationCosts::toDelete)
                        .sum();
            default -> 1;
        };
    }

    private static void setThrottleTime(ApiMessage response, KafkaRequestContext call) {
        int delayMs = delayMs(call);
        switch (response) {
            case ProduceResponseData produced -> produced.setThrottleTimeMs(delayMs);
            case FetchResponseData fetched -> fetched.setThrottleTimeMs(delayMs);
            case ShareFetchResponseData fetched -> fetched.setThrottleTimeMs(delayMs);
            case CreateTopicsResponseData created -> created.setThrottleTimeMs(delayMs);
            case CreatePartitionsResponseData grown -> grown.setThrottleTimeMs(delayMs);
            case DeleteTopicsResponseData deleted -> deleted.setThrottleTimeMs(delayMs);
            default -> {
                return;
            }
        }
        call.caller().throttled(delayMs);
    }
}
