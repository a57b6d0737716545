package io.lograft.broker.queue.service;

import io.lograft.broker.service.EffectiveSettingResolver;
import io.lograft.broker.service.TopicAdminService;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.model.DeadLetterTopicNames;
import io.lograft.model.ErrorCode;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates dead-letter topics, and adjusts their settings to match their queues' source topics. Thread-safe. */
public record DeadLetterTopicProvisioner(
        Supplier<ClusterImage> image, EffectiveSettingResolver settings, TopicAdminService topics) {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterTopicProvisioner.class);

    /** The queue's dead-letter topic; empty text if it has none. */
    public String nameOf(String queue) {
        return QueueSettingTable.SHARE_DEAD_LETTER_TOPIC
                .ofGroup(image.get().settings(SettingsOwner.group(queue)))
                .orElse("");
    }

    /** Creates the topic if it is missing. The owner of an existing one has to allow dead letters. */
    CompletableFuture<MetadataCommandReply> prepare(
            String queue, String name, Collection<String> sources, boolean isValidateOnly) {
        if (sources.contains(name)) {
            return refuse(DeadLetterTopicConfigRules.loopError(name));
        }
        ClusterImage now = image.get();
        TopicImage topic = now.topic(name).orElse(null);
        if (topic == null) {
            Map<String, String> own = DeadLetterTopicConfigRules.changes(
                    EffectiveSettingResolver.values(settings.newTopicLayers(now, DeadLetterTopicConfigRules.FIXED)),
                    settingsOf(now, sources));
            own.putAll(DeadLetterTopicConfigRules.FIXED);
            return topics.createAutomatically(name, 1, own, isValidateOnly)
                    .thenApply(
                            reply -> reply.error() == ErrorCode.TOPIC_ALREADY_EXISTS ? MetadataCommandReply.OK : reply);
        }
        if (!acceptsDeadLetters(topic)) {
            return refuse("topic '" + name + "' takes no dead letters: set "
                    + QueueSettingTable.TAKES_DEAD_LETTERS.topicKey() + "=true on it, or name another topic");
        }
        return isValidateOnly
                ? CompletableFuture.completedFuture(MetadataCommandReply.OK)
                : alignSettings(queue, topic, sources);
    }

    private static CompletableFuture<MetadataCommandReply> refuse(String message) {
        return CompletableFuture.completedFuture(MetadataCommandReply.refused(ErrorCode.INVALID_CONFIG, message));
    }

    private static boolean acceptsDeadLetters(TopicImage topic) {
        return QueueSettingTable.TAKES_DEAD_LETTERS.ofTopic(topic.configs()).orElse(false);
    }

    /**
     * Adjusts the dead-letter topic when the queue starts on a new source topic. A failure does not stop the queue: it
     * shows in {@link #requiredChanges}.
     */
    public CompletableFuture<Void> topicAdded(String queue, String source) {
        return image.get()
                .topic(nameOf(queue))
                .filter(DeadLetterTopicProvisioner::acceptsDeadLetters)
                .map(topic -> alignSettings(queue, topic, List.of(source)))
                .orElseGet(() -> CompletableFuture.completedFuture(MetadataCommandReply.OK))
                .thenAccept(reply -> {
                    if (!reply.isOk()) {
                        LOG.warn(
                                "the dead-letter topic of queue '{}' is not fitted to topic '{}': {}",
                                queue,
                                source,
                                reply.message());
                    }
                });
    }

    /**
     * Adjusts the settings of the queue's dedicated topic. A topic with any other name may be shared or deliberately
     * configured, so it is left alone.
     */
    private CompletableFuture<MetadataCommandReply> alignSettings(
            String queue, TopicImage topic, Collection<String> sources) {
        ClusterImage now = image.get();
        Map<String, String> changes = DeadLetterTopicNames.isDerived(topic.name(), queue)
                ? DeadLetterTopicConfigRules.changes(
                        EffectiveSettingResolver.values(settings.topicLayers(now, topic)), settingsOf(now, sources))
                : Map.of();
        return changes.isEmpty()
                ? CompletableFuture.completedFuture(MetadataCommandReply.OK)
                : topics.alter(topic.name(), changes, List.of(), false);
    }

    /**
     * Returns the settings that the dead-letter topic lacks to keep dead letters as well as these topics keep records.
     */
    public Map<String, String> requiredChanges(String queue, Collection<String> sources) {
        ClusterImage now = image.get();
        return now.topic(nameOf(queue))
                .<Map<String, String>>map(topic -> DeadLetterTopicConfigRules.requiredChanges(
                        EffectiveSettingResolver.values(settings.topicLayers(now, topic)), settingsOf(now, sources)))
                .orElse(Map.of());
    }

    private List<Map<String, String>> settingsOf(ClusterImage now, Collection<String> names) {
        return names.stream()
                .flatMap(name -> now.topic(name).stream())
                .map(topic -> EffectiveSettingResolver.values(settings.topicLayers(now, topic)))
                .toList();
    }
}
