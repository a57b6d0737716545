package io.lograft.cli.apply.plan;

import io.lograft.cli.apply.model.DeclaredSettings;
import io.lograft.client.NewTopic;
import io.lograft.client.queue.NewQueue;
import io.lograft.client.queue.QueueKeys;
import io.lograft.metadata.setting.MirroredTopicSettingFilter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Adapts a plan to the names that are kept for a mirror, so that the files of a source also work at its standby. The
 * mirror creates such a topic once the source has it, and then copies its queues. Only the brokers know which names those
 * are, so the validation reports them.
 */
public final class MirroredTopicSteps {
    private final Set<String> keptNames = new HashSet<>();
    private final List<String> notes = new ArrayList<>();

    /** Returns true if a step needs a topic that the mirror has not created yet. */
    public boolean needsKeptName(ApplyStep step) {
        return switch (step.change()) {
            case ApplyChange.AlterTopic alter -> keptNames.contains(alter.name());
            case ApplyChange.CreateQueue(NewQueue queue) ->
                keptNames.contains(queue.deadLetterTopic()) || !Collections.disjoint(keptNames, queue.topics());
            case ApplyChange.AddQueueTopics add -> !Collections.disjoint(keptNames, add.topics());
            case ApplyChange.AlterQueue alter -> keptNames.contains(alter.set().get(QueueKeys.DEAD_LETTER_TOPIC));
            default -> false;
        };
    }

    /** Leaves a step to the mirror, and returns what remains to do here. {@code reason} says which name is kept. */
    public Optional<ApplyStep> leave(ApplyStep step, String reason) {
        notes.add("the step \"" + step.title() + "\" is left to a mirror: " + reason);
        if (step.change() instanceof ApplyChange.CreateQueue(NewQueue queue)) {
            keptNames.add(queue.deadLetterTopic());
        }
        if (!(step.change() instanceof ApplyChange.CreateTopic(NewTopic topic))) {
            return Optional.empty();
        }
        keptNames.add(topic.name());
        Map<String, String> own = ownSettings(topic);
        return own.isEmpty()
                ? Optional.empty()
                : Optional.of(new ApplyStep(
                        new ApplyChange.AlterMirroredTopic(topic.name(), own),
                        step.position(),
                        "change topic " + topic.name() + ", once the mirror has created it",
                        SettingsDifference.toReach(DeclaredSettings.TOPIC, own, Map.of())
                                .details(Map.of()),
                        List.of(),
                        List.of()));
    }

    /** Returns those of a topic's settings that no mirror copies. */
    public static Map<String, String> ownSettings(NewTopic topic) {
        Map<String, String> own = new TreeMap<>(topic.configs());
        own.keySet().removeIf(key -> !MirroredTopicSettingFilter.isClusterLocal(key));
        return own;
    }

    public List<String> notes() {
        return notes;
    }
}
