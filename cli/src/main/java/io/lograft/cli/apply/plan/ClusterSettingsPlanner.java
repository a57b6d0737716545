package io.lograft.cli.apply.plan;

import io.lograft.cli.apply.model.ClusterSnapshot;
import io.lograft.cli.apply.model.DeclarationSection;
import io.lograft.cli.apply.model.Declarations;
import io.lograft.cli.apply.model.DeclaredSettings;
import io.lograft.cli.apply.model.OwnedNames;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.DynamicSettings;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.metadata.setting.TopicPolicySettingTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Plans the settings of all brokers, in up to two steps around those of the topics.
 *
 * <p>A topic policy changes in the later step. The brokers validate the topics' steps under the policy that they have,
 * so a policy that changed first could refuse a step half way through the run.
 */
record ClusterSettingsPlanner(Declarations files, ClusterSnapshot cluster, ApplyPlanBuilder plan) {
    /**
     * The change of the settings of all brokers.
     *
     * @param early the part that is made before the topics change
     */
    record Change(SettingsDifference early, SettingsDifference whole) {}

    Change addSteps() {
        SettingsDifference all = SettingsDifference.toReach(
                        DeclaredSettings.CLUSTER,
                        Declarations.plain(files.settings()),
                        cluster.settings().own())
                .removing(pruned());
        all.set().keySet().forEach(this::check);
        Predicate<String> isRestricting =
                key -> TopicPolicySettingTable.has(key) || !losses(all, key).isEmpty();
        Change change = new Change(all.only(isRestricting.negate()), all);
        add(ApplyPlanBuilder.Phase.HARMLESS_SETTINGS, change.early());
        add(ApplyPlanBuilder.Phase.RESTRICTING_SETTINGS, all.only(isRestricting));
        files.settings().keySet().forEach(this::noteOverrides);
        return change;
    }

    private void noteOverrides(String key) {
        cluster.brokers().stream()
                .filter(broker -> broker.ownKeys().contains(key))
                .forEach(broker -> plan.note("broker " + broker.id() + " has its own " + key
                        + ", which overrides that of the files; lograft broker config " + broker.id() + " --remove "
                        + key
                        + " ends that"));
    }

    private List<String> pruned() {
        List<String> keys = new ArrayList<>();
        for (String key : new TreeSet<>(cluster.settings().own().keySet())) {
            if (files.owned().has(OwnedNames.Kind.SETTINGS, key)
                    && !files.settings().containsKey(key)
                    && DeclaredSettings.CLUSTER.isDeclarable(key)
                    && plan.hasSection(files, DeclarationSection.SETTINGS, "setting " + key)
                    && plan.mayPrune("setting " + key)) {
                keys.add(key);
            }
        }
        return keys;
    }

    private void check(String key) {
        Declarations.Value value = files.settings().get(key);
        DynamicSettings.refusal(SettingsOwner.Kind.ALL_BROKERS, key, value.plain(), cluster.metadataVersion())
                .ifPresent(refusal -> {
                    throw value.position().refusal(refusal.error(), refusal.message());
                });
        if (cluster.settings().hidden().contains(key)) {
            plan.note("every live broker has its own " + key + ", so the value for all brokers has no effect, cannot"
                    + " be read, and is set in each run; lograft broker config ID --remove " + key + " ends that");
        }
    }

    private List<String> losses(SettingsDifference difference, String key) {
        Setting<?> setting = SettingTable.ofBrokers().get(key);
        InheritedSettings before = new InheritedSettings(cluster.brokers());
        InheritedSettings after = new InheritedSettings(cluster.brokers(), difference);
        return before.losses(broker -> RecordLossRules.ofDefault(
                setting,
                Optional.ofNullable(before.at(broker, Map.of()).get(setting.topicKey())),
                Optional.ofNullable(after.at(broker, Map.of()).get(setting.topicKey()))));
    }

    private void add(ApplyPlanBuilder.Phase phase, SettingsDifference part) {
        if (part.isEmpty()) {
            return;
        }
        ApplyStep step = ApplyStep.of(
                        new ApplyChange.AlterSettings(part.set(), part.remove()), "change the settings of all brokers")
                .withDetails(part.details(cluster.settings().effective()))
                .withLosses(
                        part.keys().flatMap(key -> losses(part, key).stream()).toList())
                .withWarnings(part.unitWarnings());
        plan.add(
                phase,
                part.set().isEmpty()
                        ? step
                        : step.at(files.settings().get(part.set().firstKey()).position()));
    }
}
