package io.lograft.cli.apply.plan;

import io.lograft.cli.apply.model.DeclarationSection;
import io.lograft.cli.apply.model.Declarations;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Collects the steps and notes of the planners, and puts the steps in order. */
final class ApplyPlanBuilder {
    /** The order of the steps. */
    enum Phase {
        /** A default that keeps more records must apply before a topic begins to inherit it. */
        HARMLESS_SETTINGS,
        /** Steps of one kind stand together, so that they can be sent together. */
        NEW_TOPICS,
        TOPIC_SETTINGS,
        NEW_PARTITIONS,
        SUBJECTS,
        /** A queue needs its topics. */
        QUEUES,
        /** A default that keeps fewer records waits until the topics have their own values. */
        RESTRICTING_SETTINGS,
        /** A topic is deleted after the queues that read it. */
        TOPIC_DELETIONS,
        /** The user who applies the files may lose rights here, so nothing may come afterwards. */
        ACCESS
    }

    private final PruneMode mode;
    private final Map<Phase, List<ApplyStep>> steps = new EnumMap<>(Phase.class);
    private final List<String> notes = new ArrayList<>();

    ApplyPlanBuilder(PruneMode mode) {
        this.mode = mode;
    }

    PruneMode mode() {
        return mode;
    }

    void add(Phase phase, ApplyStep step) {
        steps.computeIfAbsent(phase, _ -> new ArrayList<>()).add(step);
    }

    /** Adds a step that several planners may ask for. */
    void addOnce(Phase phase, ApplyStep step) {
        if (!steps.getOrDefault(phase, List.of()).contains(step)) {
            add(phase, step);
        }
    }

    void note(String sentence) {
        notes.add(sentence);
    }

    /** Notes that something stays although the files do not list it. */
    void keep(String what, String why) {
        note(what + " is not in the files, and is kept: " + why);
    }

    /** Returns whether something that the files own may be removed. If not, a note says how to remove it. */
    boolean mayPrune(String what) {
        if (mode == PruneMode.NOTHING) {
            keep(what, "--prune removes it");
        }
        return mode != PruneMode.NOTHING;
    }

    /** As a guard, nothing is removed from a section that no file has. If so, a note says why this thing stays. */
    boolean hasSection(Declarations files, DeclarationSection section, String what) {
        if (!files.has(section)) {
            keep(what, "no file has '" + section.word() + "', not even as an empty list or map");
        }
        return files.has(section);
    }

    ApplyPlan build() {
        return new ApplyPlan(steps.values().stream().flatMap(List::stream).toList(), List.copyOf(notes));
    }
}
