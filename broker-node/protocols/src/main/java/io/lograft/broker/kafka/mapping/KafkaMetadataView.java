package io.lograft.broker.kafka.mapping;

import io.lograft.access.AccessEntry;
import io.lograft.broker.service.ClusterState;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * The cluster metadata as Kafka clients see it. Resolves brokers to the addresses of the client's listener, and topics
 * by name or id. Thread-safe.
 *
 * @param listeners gives the addresses of a broker's Kafka listeners
 */
public record KafkaMetadataView(ClusterState state, Function<BrokerImage, List<BrokerAddress>> listeners) {

    /** A partition index that no topic has. */
    private static final int NO_SUCH_PARTITION = Integer.MAX_VALUE;

    public ClusterImage image() {
        return state.image();
    }

    public BrokerId self() {
        return state.self();
    }

    /** Live brokers that clients of this listener can reach, by id. */
    public SortedMap<BrokerId, BrokerAddress> brokers(int listener) {
        SortedMap<BrokerId, BrokerAddress> reachable = new TreeMap<>();
        for (BrokerImage broker : image().brokers().values()) {
            if (broker.isLive()) {
                address(broker, listener).ifPresent(address -> reachable.put(broker.id(), address));
            }
        }
        return reachable;
    }

    public Optional<BrokerAddress> address(BrokerId broker, int listener) {
        return image().broker(broker).flatMap(known -> address(known, listener));
    }

    private Optional<BrokerAddress> address(BrokerImage broker, int listener) {
        List<BrokerAddress> addresses = listeners.apply(broker);
        // A broker with fewer listeners than this one has is reached by its first, if at all.
        return listener < addresses.size()
                ? Optional.of(addresses.get(listener))
                : addresses.stream().findFirst();
    }

    /** A topic by the name or, in requests that have none, by the id. */
    public Optional<TopicImage> topic(String name, Uuid id) {
        return name != null && !name.isEmpty() ? image().topic(name) : image().topic(topicId(id));
    }

    /** The partition that a request names; an unknown topic gives an id that no broker has. */
    public PartitionId partition(String name, Uuid id, int partition) {
        return new PartitionId(
                topic(name, id).map(TopicImage::id).orElse(topicId(id)), partition < 0 ? NO_SUCH_PARTITION : partition);
    }

    public static TopicId topicId(Uuid id) {
        return new TopicId(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    public static Uuid uuid(TopicId id) {
        return new Uuid(id.high(), id.low());
    }

    /** Returns the broker's rack, or null if it has none, as the protocol expects. */
    public String rack(BrokerId broker) {
        String rack = image().rack(broker);
        return rack.isEmpty() ? null : rack;
    }

    /** Returns the access entries of one type, such as ACLs or quotas. */
    public <E extends AccessEntry> Stream<E> access(Class<E> kind) {
        return image().access().values().stream().filter(kind::isInstance).map(kind::cast);
    }
}
