package io.lograft.cli.apply;

import io.lograft.access.AccessEntry;
import io.lograft.access.Quota;
import io.lograft.access.RoleMember;
import io.lograft.cli.CliFailure;
import io.lograft.cli.apply.plan.ApplyChange;
import io.lograft.cli.apply.plan.ApplyPlan;
import io.lograft.cli.apply.plan.ApplyStep;
import io.lograft.cli.apply.plan.ApplyStepBatches;
import io.lograft.cli.apply.plan.MirroredTopicSteps;
import io.lograft.client.Admin;
import io.lograft.client.LograftException;
import io.lograft.client.NewTopic;
import io.lograft.client.queue.NewQueue;
import io.lograft.metadata.setting.TopicPolicySettingTable;
import io.lograft.model.Amount;
import io.lograft.model.ConcurrentCalls;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Asks the brokers whether they would take a plan's steps, and changes nothing. This finds what the planner cannot know,
 * such as missing rights, topic policies and too few brokers. A step without a validate-only request is checked by a
 * request that needs the same right and has no effect, where there is one.
 */
final class ApplyPlanValidator {
    private final Admin admin;
    private final ApplyPlan plan;

    /** The topics that earlier steps create or change, which the brokers cannot judge yet. */
    private final Set<String> changedTopics = new HashSet<>();

    private final MirroredTopicSteps mirrored = new MirroredTopicSteps();

    /** What the brokers have answered for the steps of the present batch, by name; empty for no refusal. */
    private Map<String, Optional<LograftException>> answers = Map.of();

    private final AtomicInteger doneCount = new AtomicInteger();

    ApplyPlanValidator(Admin admin, ApplyPlan plan) {
        this.admin = admin;
        this.plan = plan;
    }

    /** Says how far the validation is. Any thread may call it. */
    String progress() {
        return doneCount + " of " + Amount.of(plan.steps().size(), "step");
    }

    /** Returns the plan without the steps that a mirror does. Throws CliFailure for a step that would be refused. */
    ApplyPlan forRun() {
        List<ApplyStep> steps = new ArrayList<>();
        forEachStep(step -> {
            try {
                unlessMirrored(step).ifPresent(steps::add);
                if (steps.size() > 1 && step.change() instanceof ApplyChange.AlterAccess access) {
                    requireRightToChange(access);
                }
            } catch (LograftException refused) {
                throw refusal(step, refused);
            }
        });
        return new ApplyPlan(steps, notes());
    }

    /** Like {@link #forRun}, but a missing right gives a note, so that a user who may only describe sees the plan. */
    ApplyPlan forDryRun() {
        List<ApplyStep> steps = new ArrayList<>();
        List<String> denials = new ArrayList<>();
        forEachStep(step -> {
            try {
                unlessMirrored(step).ifPresent(steps::add);
            } catch (LograftException refused) {
                if (!refused.code().isDenial()) {
                    throw refusal(step, refused);
                }
                steps.add(step);
                denials.add(refused.reason());
            }
        });
        List<String> notes = notes();
        if (!denials.isEmpty()) {
            notes.add("the brokers have not validated " + Amount.of(denials.size(), "step")
                    + " that you may not apply: " + denials.getFirst());
        }
        return new ApplyPlan(steps, notes);
    }

    private void forEachStep(Consumer<ApplyStep> check) {
        for (List<ApplyStep> batch : ApplyStepBatches.of(plan.steps())) {
            answers = askAbout(batch);
            batch.forEach(check);
            doneCount.addAndGet(batch.size());
        }
    }

    /** A step that gets no final answer here is sent again alone, with the retries of a single request. */
    private Map<String, Optional<LograftException>> askAbout(List<ApplyStep> batch) {
        Map<String, Optional<LograftException>> found = new HashMap<>();
        List<NewTopic> topics = ApplyStepBatches.newTopics(batch);
        if (!topics.isEmpty()) {
            ApplyStepExecutor.unlessRefused(() -> admin.validateCreateTopics(topics))
                    .forEach(result -> found.put(result.name(), result.failure().map(LograftException::new)));
        } else if (batch.size() > 1) {
            ConcurrentCalls.map(batch, step -> Map.entry(step.change().name(), refusalOfChange(step.change())))
                    .forEach(answer -> found.put(answer.getKey(), answer.getValue()));
        }
        found.values()
                .removeIf(answer ->
                        answer.filter(refused -> !refused.code().isDenial()).isPresent());
        return found;
    }

    private Optional<LograftException> refusalOfChange(ApplyChange change) {
        try {
            ApplyChange.AlterTopic alter = (ApplyChange.AlterTopic) change;
            admin.validateAlterTopic(alter.name(), alter.set(), alter.remove());
            return Optional.empty();
        } catch (LograftException refused) {
            return Optional.of(refused);
        }
    }

    private void checkAnswer(String name, Runnable alone) {
        if (!answers.containsKey(name)) {
            alone.run();
        } else if (answers.get(name).isPresent()) {
            throw answers.get(name).get();
        }
    }

    private List<String> notes() {
        List<String> notes = new ArrayList<>(plan.notes());
        notes.addAll(mirrored.notes());
        return notes;
    }

    /** Validates a step, and returns what of it is not a mirror's to do. */
    private Optional<ApplyStep> unlessMirrored(ApplyStep step) {
        if (mirrored.needsKeptName(step)) {
            return mirrored.leave(step, "it needs a topic that the mirror has not created yet");
        }
        try {
            validate(step);
            return Optional.of(step);
        } catch (LograftException refused) {
            if (refused.code() != ErrorCode.TOPIC_READ_ONLY) {
                throw refused;
            }
            return mirrored.leave(step, refused.reason());
        }
    }

    private void validate(ApplyStep step) {
        switch (step.change()) {
            case ApplyChange.AlterSettings _ -> admin.operations().alterBrokers(Map.of(), List.of());
            case ApplyChange.CreateTopic(NewTopic topic) -> {
                changedTopics.add(topic.name());
                checkAnswer(topic.name(), () -> validateCreation(topic));
            }
            case ApplyChange.AlterTopic alter -> {
                if (changedTopics.add(alter.name())) {
                    checkAnswer(
                            alter.name(), () -> admin.validateAlterTopic(alter.name(), alter.set(), alter.remove()));
                }
            }
            case ApplyChange.AddPartitions add -> admin.addPartitions(add.name(), add.presentCount());
            case ApplyChange.CreateQueue(NewQueue queue) -> admin.queues().validate(withoutChangedTopics(queue));
            case ApplyChange.AlterQueue alter -> admin.queues().alter(alter.name(), Map.of(), List.of());
            case ApplyChange.AlterSubject alter -> admin.schemas().configure(alter.name(), Map.of());
            case ApplyChange.AlterAccess access -> requireSecurity(access);
            case ApplyChange.AlterMirroredTopic _,
                    ApplyChange.AddQueueTopics _,
                    ApplyChange.RegisterSchema _,
                    ApplyChange.DeleteTopic _,
                    ApplyChange.DeleteQueue _,
                    ApplyChange.DeleteSubject _ -> {
                // Only the planner can check these.
            }
        }
    }

    /** A topic that another run has created since the plan was made is compared when its step runs. */
    private void validateCreation(NewTopic topic) {
        try {
            admin.validateCreateTopic(topic);
        } catch (LograftException refused) {
            if (refused.code() != ErrorCode.TOPIC_ALREADY_EXISTS) {
                throw refused;
            }
        }
    }

    private NewQueue withoutChangedTopics(NewQueue queue) {
        NewQueue rest = new NewQueue(
                queue.name(),
                queue.topics().stream()
                        .filter(topic -> !changedTopics.contains(topic))
                        .toList(),
                queue.settings());
        return changedTopics.contains(queue.deadLetterTopic()) ? rest.withDeadLetterTopic("") : rest;
    }

    private void requireSecurity(ApplyChange.AlterAccess access) {
        if (entriesOf(access).anyMatch(entry -> !(entry instanceof Quota))
                && admin.access().protection().stream()
                        .anyMatch(broker -> broker.mode().equals("open"))) {
            throw new LograftException(
                    ErrorCode.SECURITY_DISABLED,
                    "the cluster is open to all, so roles and ACLs would have no effect; run \"lograft security init\""
                            + " and set security.dir first");
        }
    }

    /** Removes entries that cannot exist. The audit log shows that, so it is done only if other steps come first. */
    private void requireRightToChange(ApplyChange.AlterAccess access) {
        String unused = "apply-check-" + UUID.randomUUID();
        Set<AccessEntry> probes = entriesOf(access)
                .<AccessEntry>map(entry -> entry instanceof Quota
                        ? Quota.ofAnySize(new Quota.Owner(unused, ""), Quota.Kind.REQUEST_PERCENTAGE)
                        : new RoleMember(unused, unused))
                .collect(Collectors.toSet());
        admin.access().alter(List.of(), probes);
    }

    private static Stream<AccessEntry> entriesOf(ApplyChange.AlterAccess access) {
        return Stream.concat(access.put().stream(), access.remove().stream());
    }

    private CliFailure refusal(ApplyStep step, LograftException refused) {
        boolean changesPolicy = plan.steps().stream()
                .anyMatch(other -> other.change() instanceof ApplyChange.AlterSettings settings
                        && Stream.concat(settings.set().keySet().stream(), settings.remove().stream())
                                .anyMatch(TopicPolicySettingTable::has));
        return failure(
                step,
                refused,
                refused.code() == ErrorCode.POLICY_VIOLATION && changesPolicy
                        ? "; a policy changes after the topics, so apply the settings alone first"
                        : "; nothing was changed");
    }

    /** Returns the error for a step, with its file and line. */
    static CliFailure failure(ApplyStep step, LograftException cause, String ending) {
        return new CliFailure(
                cause.code().name(),
                step.position().map(position -> position + ": ").orElse("") + "cannot " + step.title() + ": "
                        + cause.reason() + ending);
    }
}
