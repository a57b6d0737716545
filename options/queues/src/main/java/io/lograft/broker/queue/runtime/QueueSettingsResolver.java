package io.lograft.broker.queue.runtime;

import io.lograft.broker.queue.QueueDeliverySettings;
import io.lograft.broker.queue.QueueScanSettings;
import io.lograft.broker.service.offset.OffsetLookupQuery;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.model.Isolation;
import io.lograft.model.TopicId;
import java.time.Duration;
import java.util.List;

/**
 * Finds the settings of a queue: the value set for the queue, else this broker's value, else the default. Immutable.
 */
public final class QueueSettingsResolver {
    private final BrokerSettings ofBroker;

    private final DeadLetterCheck deadLetters;

    /** Applies the ACLs to the stored user who chose a dead-letter topic. */
    public interface DeadLetterCheck {
        boolean allows(String chooser, String source, String deadLetterTopic);
    }

    /** Creates a resolver for a broker without ACLs. */
    public QueueSettingsResolver(BrokerSettings ofBroker) {
        this(ofBroker, (chooser, source, deadLetterTopic) -> true);
    }

    /** Creates a resolver whose defaults are the values that the broker started with. */
    public QueueSettingsResolver(BrokerSettings ofBroker, DeadLetterCheck deadLetters) {
        this.deadLetters = deadLetters;
        this.ofBroker = ofBroker;
    }

    <T> T of(ClusterImage image, String queue, Setting<T> setting) {
        return setting.ofGroup(image.settings(SettingsOwner.group(queue))).orElseGet(() -> ofBroker.get(setting));
    }

    QueueDeliverySettings policy(ClusterImage image, String queue) {
        boolean isCommitted =
                of(image, queue, QueueSettingTable.SHARE_ISOLATION).equals("read_committed");
        boolean hasDelays = of(image, queue, QueueSettingTable.SHARE_DELAYS);
        return new QueueDeliverySettings(
                new QueueScanSettings(
                        of(image, queue, QueueSettingTable.SHARE_ORDER).equals("key"),
                        hasDelays,
                        isCommitted ? Isolation.COMMITTED : Isolation.UNCOMMITTED,
                        hasDelays),
                new QueueDeliverySettings.Retries(
                        of(image, queue, QueueSettingTable.SHARE_ATTEMPTS),
                        of(image, queue, QueueSettingTable.SHARE_BACKOFF),
                        of(image, queue, QueueSettingTable.SHARE_BACKOFF_MAX)),
                of(image, queue, QueueSettingTable.SHARE_LEASE),
                of(image, queue, QueueSettingTable.SHARE_RENEWAL),
                of(image, queue, QueueSettingTable.SHARE_LEASES_MAX),
                of(image, queue, QueueSettingTable.SHARE_OPEN_MAX),
                of(image, queue, QueueSettingTable.SHARE_DEAD_LETTER_TOPIC));
    }

    /** Returns where the queue starts in a topic in which it has no state. A failover or restore may have lost that. */
    OffsetLookupQuery.Position start(ClusterImage image, String queue, TopicId topic, long wallMs) {
        boolean mayBeLost = image.earliestReset(wallMs)
                .flatMap(period -> image.topic(topic).filter(found -> period.covers(found.name())))
                .isPresent();
        String reset = mayBeLost ? "earliest" : of(image, queue, QueueSettingTable.SHARE_OFFSET_RESET);
        return switch (reset) {
            case "earliest" -> new OffsetLookupQuery.Position.Earliest();
            case "latest" -> new OffsetLookupQuery.Position.Latest();
            default -> {
                Duration back = Duration.parse(reset.substring(reset.indexOf(':') + 1));
                yield new OffsetLookupQuery.Position.AtOrAfter(Math.max(0, wallMs - back.toMillis()));
            }
        };
    }

    /**
     * Returns false if the user who chose the queue's dead-letter topic may not copy from the source topic {@code topic}.
     */
    boolean allowsDeadLettersFrom(ClusterImage image, String queue, String topic) {
        String chooser = of(image, queue, QueueSettingTable.SHARE_DEAD_LETTER_CHOOSER);
        return chooser.isEmpty()
                || deadLetters.allows(chooser, topic, of(image, queue, QueueSettingTable.SHARE_DEAD_LETTER_TOPIC));
    }

    /** The queues whose unfinished records become dead letters before retention deletes them. */
    List<String> queuesDeadLetteringExpired(ClusterImage image) {
        return image.settingsOwners().stream()
                .filter(owner -> owner.kind() == SettingsOwner.Kind.GROUP)
                .map(SettingsOwner::name)
                .filter(queue -> !of(image, queue, QueueSettingTable.SHARE_DEAD_LETTER_TOPIC)
                                .isEmpty()
                        && of(image, queue, QueueSettingTable.SHARE_DEAD_LETTER_EXPIRED))
                .sorted()
                .toList();
    }
}
