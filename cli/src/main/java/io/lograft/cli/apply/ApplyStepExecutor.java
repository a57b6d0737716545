package io.lograft.cli.apply;

import io.lograft.cli.Deadline;
import io.lograft.cli.WaitNotice;
import io.lograft.cli.apply.model.ClusterSnapshot;
import io.lograft.cli.apply.model.DeclaredSettings;
import io.lograft.cli.apply.plan.ApplyChange;
import io.lograft.cli.apply.plan.ApplyStep;
import io.lograft.cli.apply.plan.ApplyStepBatches;
import io.lograft.cli.apply.plan.MirroredTopicSteps;
import io.lograft.cli.topic.RetryingTopicCreator;
import io.lograft.client.Admin;
import io.lograft.client.LograftException;
import io.lograft.client.NewTopic;
import io.lograft.client.SchemaAdmin;
import io.lograft.client.TopicCreationResult;
import io.lograft.client.TopicDescription;
import io.lograft.client.queue.NewQueue;
import io.lograft.client.queue.QueueDescription;
import io.lograft.client.queue.QueueKeys;
import io.lograft.model.ConcurrentCalls;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Sends the steps of a plan to the cluster. Another run may have done a step since the plan was made. That counts as
 * success if the result is the same, and is an error otherwise.
 *
 * @param notes gets the brokers' warnings
 */
record ApplyStepExecutor(Admin admin, PrintStream notes) {
    /** How long a broker may take to learn what another one has confirmed. */
    private static final Duration PROPAGATION = Duration.ofSeconds(10);

    /** By default, a mirror looks for new topics and schemas twice in this time. */
    private static final Duration MIRROR_ROUNDS = Duration.ofSeconds(70);

    /** Runs the steps of a batch, and returns the failure of each; empty for a step that is done. */
    List<Optional<LograftException>> execute(List<ApplyStep> batch) {
        List<NewTopic> topics = ApplyStepBatches.newTopics(batch);
        Set<String> created = new HashSet<>();
        try {
            for (TopicCreationResult result : topics.isEmpty()
                    ? List.<TopicCreationResult>of()
                    : unlessRefused(() -> admin.createTopics(topics))) {
                if (result.failure().isEmpty()) {
                    created.add(result.name());
                    warn(result.name(), result.warning());
                }
            }
        } catch (LograftException unreachable) {
            return Collections.nCopies(batch.size(), Optional.of(unreachable));
        }
        return ConcurrentCalls.map(
                batch, step -> created.contains(step.change().name()) ? Optional.empty() : failureOf(step.change()));
    }

    /** The topics of a request that has failed as a whole are sent again alone, which tells the cause for each. */
    static List<TopicCreationResult> unlessRefused(Supplier<List<TopicCreationResult>> request) {
        try {
            return request.get();
        } catch (LograftException failed) {
            if (failed.code() == ErrorCode.UNAVAILABLE) {
                throw failed;
            }
            return List.of();
        }
    }

    private Optional<LograftException> failureOf(ApplyChange change) {
        try {
            execute(change);
            return Optional.empty();
        } catch (LograftException failed) {
            return Optional.of(failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return Optional.of(new LograftException(ErrorCode.OUTCOME_UNKNOWN, "it was interrupted", interrupted));
        }
    }

    private void warn(String topic, String warning) {
        if (!warning.isEmpty()) {
            notes.println("warning: topic " + topic + ": " + warning);
        }
    }

    private void execute(ApplyChange change) throws InterruptedException {
        switch (change) {
            case ApplyChange.AlterSettings alter -> admin.operations().alterBrokers(alter.set(), alter.remove());
            case ApplyChange.CreateTopic(NewTopic topic) -> createTopic(topic);
            case ApplyChange.AlterTopic alter -> admin.alterTopic(alter.name(), alter.set(), alter.remove());
            case ApplyChange.AlterMirroredTopic alter -> alterOnceMirrored(alter);
            case ApplyChange.AddPartitions add -> admin.addPartitions(add.name(), add.count());
            case ApplyChange.DeleteTopic delete -> unlessGone(ErrorCode.UNKNOWN_TOPIC, () -> deleteTopic(delete));
            case ApplyChange.CreateQueue(NewQueue queue) -> createQueue(queue);
            case ApplyChange.AlterQueue alter -> alterQueue(alter);
            case ApplyChange.AddQueueTopics add -> admin.queues().addTopics(add.name(), add.topics());
            case ApplyChange.DeleteQueue(String name) ->
                unlessGone(ErrorCode.UNKNOWN_GROUP, () -> admin.queues().delete(name));
            case ApplyChange.AlterSubject alter -> admin.schemas().forceConfig(alter.name(), alter.changes());
            case ApplyChange.RegisterSchema register -> registerOnceMirrored(register);
            case ApplyChange.DeleteSubject(String name) ->
                unlessGone(
                        ErrorCode.UNKNOWN_SCHEMA, () -> admin.schemas().deleteSubject(name, SchemaAdmin.Deletion.SOFT));
            case ApplyChange.AlterAccess access -> admin.access().alter(access.put(), access.remove());
        }
    }

    private void createTopic(NewTopic topic) throws InterruptedException {
        try {
            warn(topic.name(), new RetryingTopicCreator(admin, topic).create().warning());
        } catch (LograftException refused) {
            if (refused.code() != ErrorCode.TOPIC_ALREADY_EXISTS) {
                throw refused;
            }
            TopicDescription found = new Deadline(PROPAGATION)
                    .retrying(
                            () -> admin.describeTopics(List.of(topic.name())).getFirst(),
                            failed -> failed.code() == ErrorCode.UNKNOWN_TOPIC);
            ClusterSnapshot.Topic present = Optional.ofNullable(
                            new TopicSnapshotReader(admin, List.of(found), _ -> true, Set.of())
                                    .topics()
                                    .get(topic.name()))
                    .orElseThrow(() -> changedMeanwhile(refused.code(), "created and deleted it"));
            if (present.mirror().isPresent()) {
                admin.alterTopic(topic.name(), MirroredTopicSteps.ownSettings(topic), Set.of());
                return;
            }
            boolean isAsPlanned = List.of(0, found.partitions().size()).contains(topic.partitionCount())
                    && List.of(0, present.replicaCount()).contains(topic.replicationFactor())
                    && hasAll(DeclaredSettings.TOPIC, topic.configs(), found.configs());
            if (!isAsPlanned) {
                throw changedMeanwhile(refused.code(), "created it with other values");
            }
        }
    }

    private void alterOnceMirrored(ApplyChange.AlterMirroredTopic alter) throws InterruptedException {
        afterMirror(
                "topic " + alter.name(),
                failed -> failed.code() == ErrorCode.UNKNOWN_TOPIC,
                () -> admin.alterTopic(alter.name(), alter.set(), Set.of()));
    }

    /** A new dead-letter topic may have a name that is kept for a mirror. */
    private void alterQueue(ApplyChange.AlterQueue alter) throws InterruptedException {
        afterMirror(
                "the dead-letter topic of queue " + alter.name(),
                failed -> failed.code() == ErrorCode.TOPIC_READ_ONLY,
                () -> admin.queues().alter(alter.name(), alter.set(), alter.remove()));
        if (alter.set().containsKey(QueueKeys.DEAD_LETTER_TOPIC)) {
            new Deadline(PROPAGATION)
                    .retrying(
                            () -> withAllowedDeadLetters(alter.name()),
                            failed -> failed.code() == ErrorCode.TOPIC_AUTHORIZATION_FAILED);
        }
    }

    /** A broker accepts the same topic again from any user, but counts the choice as theirs only if they have the rights. */
    private QueueDescription withAllowedDeadLetters(String name) {
        QueueDescription queue = admin.queues().describe(name);
        if (queue.areDeadLettersDenied()) {
            throw new LograftException(
                    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                    "you need the rights to read the queue's topics, and to write to its dead-letter topic");
        }
        return queue;
    }

    /** Repeats a request for as long as it fails because a mirror has not brought something from its source yet. */
    private void afterMirror(String subject, Predicate<LograftException> isEarly, Runnable request)
            throws InterruptedException {
        AtomicBoolean waits = new AtomicBoolean();
        try (var _ = WaitNotice.of(
                notes, "waiting for " + subject, () -> waits.get() ? "a mirror has to copy it first" : "")) {
            new Deadline(MIRROR_ROUNDS)
                    .retrying(
                            () -> {
                                request.run();
                                return null;
                            },
                            failed -> {
                                waits.set(isEarly.test(failed));
                                return waits.get();
                            });
        } catch (LograftException failed) {
            throw isEarly.test(failed)
                    ? new LograftException(
                            failed.code(),
                            "no mirror has copied " + subject + "; apply the files at its source first ("
                                    + failed.reason() + ")",
                            failed)
                    : failed;
        }
    }

    private void createQueue(NewQueue queue) {
        if (!admin.queues().create(queue)) {
            if (!hasAll(
                    DeclaredSettings.QUEUE,
                    queue.settings(),
                    admin.queues().describe(queue.name()).settings())) {
                throw changedMeanwhile(ErrorCode.INVALID_CONFIG, "created it with other settings");
            }
            admin.queues().addTopics(queue.name(), queue.topics());
        }
    }

    private static boolean hasAll(DeclaredSettings kind, Map<String, String> wanted, Map<String, String> present) {
        return wanted.keySet().stream().allMatch(key -> kind.isSame(key, wanted.get(key), present.get(key)));
    }

    private void deleteTopic(ApplyChange.DeleteTopic delete) {
        if (!admin.describeTopics(List.of(delete.name())).getFirst().id().equals(delete.id())) {
            throw changedMeanwhile(ErrorCode.UNSAFE_CHANGE, "deleted it and created it again");
        }
        admin.deleteTopic(delete.name());
    }

    private void registerOnceMirrored(ApplyChange.RegisterSchema register) throws InterruptedException {
        afterMirror(
                "the schema of " + register.name(),
                failed -> failed.failure().detail(Failure.MIRROR).isPresent(),
                () -> register(register));
    }

    private void register(ApplyChange.RegisterSchema register) {
        int version =
                admin.schemas().register(register.name(), register.definition()).version();
        if (version != register.version()) {
            throw changedMeanwhile(ErrorCode.UNSAFE_CHANGE, "changed the subject, so it became version " + version);
        }
    }

    private static void unlessGone(ErrorCode gone, Runnable deletion) {
        try {
            deletion.run();
        } catch (LograftException refused) {
            if (refused.code() != gone) {
                throw refused;
            }
        }
    }

    private static LograftException changedMeanwhile(ErrorCode code, String how) {
        return new LograftException(code, "since the plan was made, another client has " + how);
    }
}
