package io.lograft.cli.apply.plan;

import io.lograft.cli.CliFailure;
import io.lograft.cli.apply.model.ClusterSnapshot;
import io.lograft.cli.apply.model.DeclarationSection;
import io.lograft.cli.apply.model.Declarations;
import io.lograft.cli.apply.model.DeclaredSettings;
import io.lograft.cli.apply.model.FilePosition;
import io.lograft.cli.apply.model.OwnedNames;
import io.lograft.client.queue.NewQueue;
import io.lograft.client.queue.QueueKeys;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.DynamicSettings;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.model.Amount;
import io.lograft.model.DeadLetterTopicNames;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Plans the creation, change and deletion of queues. */
record QueueChangePlanner(
        Declarations files, ClusterSnapshot cluster, TopicChangePlanner topics, ApplyPlanBuilder plan) {
    /** Adds the steps. Returns the topics that queues read afterwards, each with one of its queues. */
    Map<String, String> addSteps() {
        Map<String, String> queuesByTopic = new HashMap<>();
        Set<String> declared = new HashSet<>();
        for (Declarations.Queue queue : files.queues()) {
            declared.add(queue.name());
            queue.topics().forEach(topic -> queuesByTopic.put(topic, queue.name()));
            ClusterSnapshot.Queue present = cluster.queues().get(queue.name());
            if (present == null) {
                create(queue);
            } else {
                change(queue, present);
            }
        }
        for (ClusterSnapshot.Queue queue : cluster.queues().values()) {
            if (!declared.contains(queue.name())
                    && files.owned().has(OwnedNames.Kind.QUEUES, queue.name())
                    && plan.hasSection(files, DeclarationSection.QUEUES, "queue " + queue.name())
                    && plan.mayPrune("queue " + queue.name())) {
                delete(queue);
            } else {
                queue.topics().forEach(topic -> queuesByTopic.putIfAbsent(topic, queue.name()));
            }
        }
        return queuesByTopic;
    }

    private void create(Declarations.Queue queue) {
        NewQueue definition = queue.definition();
        SettingsDifference config = SettingsDifference.toReach(DeclaredSettings.QUEUE, definition.settings(), Map.of());
        String deadLetters = definition
                .settings()
                .getOrDefault(QueueKeys.DEAD_LETTER_TOPIC, definition.defaults().get(QueueKeys.DEAD_LETTER_TOPIC));
        check(queue, queue.topics(), config, deadLetters);
        List<String> details = new ArrayList<>(List.of("topics: " + String.join(", ", queue.topics())));
        details.addAll(config.details(Map.of()));
        if (!config.set().containsKey(QueueKeys.DEAD_LETTER_TOPIC)) {
            details.add(QueueKeys.DEAD_LETTER_TOPIC + ": " + deadLetters);
        }
        add(
                queue,
                ApplyStep.of(new ApplyChange.CreateQueue(definition), "create queue " + queue.name())
                        .withDetails(details)
                        .withLosses(lossesOfDeadLetters(queue, deadLetters)));
        restoreDeclaredSettings(queue, deadLetters);
    }

    private void change(Declarations.Queue queue, ClusterSnapshot.Queue present) {
        SettingsDifference config = difference(queue, present);
        List<String> added = queue.topics().stream()
                .filter(topic -> !present.topics().contains(topic))
                .toList();
        present.existingTopics().stream()
                .filter(topic -> !queue.topics().contains(topic))
                .forEach(topic -> plan.keep(
                        "topic " + topic + " of queue " + queue.name(), "a queue cannot stop reading a topic"));
        String deadLetters = config.set()
                .getOrDefault(
                        QueueKeys.DEAD_LETTER_TOPIC, present.settings().getOrDefault(QueueKeys.DEAD_LETTER_TOPIC, ""));
        boolean recreatesDeadLetterTopic = present.missingTopics().contains(deadLetters)
                && !config.set().containsKey(QueueKeys.DEAD_LETTER_TOPIC)
                && topics.declared(deadLetters).isEmpty();
        boolean renewsChoice = present.areDeadLettersDenied()
                && !recreatesDeadLetterTopic
                && !config.set().containsKey(QueueKeys.DEAD_LETTER_TOPIC);
        if (config.isEmpty() && added.isEmpty() && !recreatesDeadLetterTopic && !renewsChoice) {
            return;
        }
        Stream<String> remaining = present.topics().stream()
                .filter(topic -> !present.missingTopics().contains(topic)
                        || topics.declared(topic).isPresent());
        check(queue, Stream.concat(remaining, added.stream()).toList(), config, deadLetters);
        if (recreatesDeadLetterTopic) {
            // A broker creates the topic when a queue is given it.
            add(
                    queue,
                    ApplyStep.of(
                            new ApplyChange.AlterQueue(
                                    queue.name(), Map.of(QueueKeys.DEAD_LETTER_TOPIC, deadLetters), Set.of()),
                            "create the missing dead-letter topic " + deadLetters + " of queue " + queue.name()));
        }
        if (renewsChoice) {
            add(
                    queue,
                    ApplyStep.of(
                                    new ApplyChange.AlterQueue(
                                            queue.name(), Map.of(QueueKeys.DEAD_LETTER_TOPIC, deadLetters), Set.of()),
                                    "let queue " + queue.name() + " write dead letters again")
                            .withDetails(List.of("the user who chose " + deadLetters
                                    + " has lost a right; from now on, your rights count"))
                            .withLosses(lossesOfDeadLetters(queue, deadLetters)));
        }
        boolean choosesTopic = config.set().containsKey(QueueKeys.DEAD_LETTER_TOPIC);
        if (!config.isEmpty()) {
            add(
                    queue,
                    ApplyStep.of(
                                    new ApplyChange.AlterQueue(queue.name(), config.set(), config.remove()),
                                    "change queue " + queue.name())
                            .withDetails(config.details(present.settings()))
                            .withLosses(choosesTopic ? lossesOfDeadLetters(queue, deadLetters) : List.of())
                            .withWarnings(
                                    choosesTopic && deadLetters.isEmpty()
                                            ? List.of("records that fail for good no longer become dead letters")
                                            : List.of()));
        }
        if (!added.isEmpty()) {
            add(
                    queue,
                    ApplyStep.of(
                                    new ApplyChange.AddQueueTopics(queue.name(), added),
                                    "add topics to queue " + queue.name())
                            .withDetails(List.of("topics: " + String.join(", ", added)))
                            .withLosses(lossesOfDeadLetters(queue, deadLetters)));
        }
        if (!added.isEmpty() || choosesTopic || renewsChoice) {
            restoreDeclaredSettings(queue, deadLetters);
        }
    }

    /** A pruned setting gets the value of a new queue. The dead-letter topic stays, as it may have letters to redrive. */
    private SettingsDifference difference(Declarations.Queue queue, ClusterSnapshot.Queue present) {
        Map<String, String> wanted = Declarations.plain(queue.config());
        Map<String, String> defaults = NewQueue.of(queue.name()).defaults();
        List<String> removed = new ArrayList<>();
        for (String key :
                NewQueueDefaults.deviations(present, cluster.settings()).keySet()) {
            String what = "setting " + key + " of queue " + queue.name();
            if (!wanted.containsKey(key) && key.equals(QueueKeys.DEAD_LETTER_TOPIC)) {
                plan.keep(what, "its topic may have letters to redrive");
            } else if (!wanted.containsKey(key) && plan.mayPrune(what)) {
                if (defaults.containsKey(key)) {
                    wanted.put(key, defaults.get(key));
                } else {
                    removed.add(key);
                }
            }
        }
        return SettingsDifference.toReach(DeclaredSettings.QUEUE, wanted, present.settings())
                .removing(removed);
    }

    /** The broker cannot check these rules in advance, because they depend on topics that the same plan changes. */
    private void check(Declarations.Queue queue, List<String> sources, SettingsDifference config, String deadLetters) {
        FilePosition position = queue.position();
        for (String topic : sources) {
            Map<String, String> settings = topics.settingsOf(topic)
                    .orElseThrow(() -> position.refusal(
                            ErrorCode.UNKNOWN_TOPIC,
                            "queue " + queue.name() + " reads topic " + topic
                                    + ", which is neither in the files nor among the topics that you may see"));
            checkBackoffs(position, config.set(), topic, settings);
        }
        config.set()
                .forEach((key, value) -> DynamicSettings.refusal(
                                SettingsOwner.Kind.GROUP, key, value, cluster.metadataVersion())
                        .ifPresent(refusal -> {
                            throw position.refusal(refusal.error(), refusal.message());
                        }));
        if (sources.contains(deadLetters)) {
            throw position.mistake("queue " + queue.name() + " cannot read its own dead-letter topic " + deadLetters);
        }
        // The settings are empty if the user may not read them.
        if (topics.settingsOf(deadLetters)
                .filter(settings -> !settings.isEmpty() && !TopicChangePlanner.takesDeadLetters(settings))
                .isPresent()) {
            throw position.mistake("topic " + deadLetters + " takes no dead letters of queue " + queue.name()
                    + "; give it " + QueueSettingTable.TAKES_DEAD_LETTERS.topicKey() + ": true");
        }
    }

    private static void checkBackoffs(
            FilePosition position, Map<String, String> set, String topic, Map<String, String> settings) {
        boolean hasRetention = RetentionSettingTable.CLEANUP_POLICY
                .ofTopic(settings)
                .map(policy -> policy.contains(RetentionSettingTable.DELETE))
                .orElse(true);
        long retentionMs = RetentionSettingTable.RETENTION_MS.ofTopic(settings).orElse(-1L);
        for (String key : List.of(QueueKeys.BACKOFF, QueueKeys.BACKOFF_MAX)) {
            if (hasRetention && retentionMs >= 0 && Long.parseLong(set.getOrDefault(key, "0")) > retentionMs) {
                throw position.mistake(key + " is longer than the retention.ms of topic " + topic
                        + ", so a record could be deleted while it waits");
            }
        }
    }

    private List<String> lossesOfDeadLetters(Declarations.Queue queue, String deadLetters) {
        return isOwnTopic(queue, deadLetters) ? topics.lossesOfFitting(deadLetters) : List.of();
    }

    private static boolean isOwnTopic(Declarations.Queue queue, String deadLetters) {
        return DeadLetterTopicNames.isDerived(deadLetters, queue.name());
    }

    /** The brokers fit a queue's own dead-letter topic to its sources, which can override what the files declare. */
    private void restoreDeclaredSettings(Declarations.Queue queue, String deadLetters) {
        if (!isOwnTopic(queue, deadLetters)) {
            return;
        }
        topics.declared(deadLetters).ifPresent(topic -> {
            Map<String, String> declared = Declarations.plain(topic.config());
            declared.remove(QueueSettingTable.TAKES_DEAD_LETTERS.topicKey());
            if (!declared.isEmpty()) {
                plan.add(
                        ApplyPlanBuilder.Phase.QUEUES,
                        ApplyStep.of(
                                        new ApplyChange.AlterTopic(deadLetters, declared, Set.of()),
                                        "keep the declared settings of dead-letter topic " + deadLetters)
                                .at(topic.position()));
            }
        });
    }

    private void delete(ClusterSnapshot.Queue queue) {
        if (queue.workerCount() > 0) {
            throw new CliFailure(
                    ErrorCode.GROUP_NOT_EMPTY.name(),
                    "queue " + queue.name() + " is not in the files, but cannot be deleted while it has "
                            + Amount.of(queue.workerCount(), "worker"));
        }
        plan.add(
                ApplyPlanBuilder.Phase.QUEUES,
                ApplyStep.of(new ApplyChange.DeleteQueue(queue.name()), "delete queue " + queue.name())
                        .withWarnings(List.of("the cluster forgets which records the queue has finished")));
    }

    private void add(Declarations.Queue queue, ApplyStep step) {
        plan.add(ApplyPlanBuilder.Phase.QUEUES, step.at(queue.position()));
    }
}
