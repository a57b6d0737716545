package io.lograft.cli.apply;

import io.lograft.cli.Deadline;
import io.lograft.cli.WaitNotice;
import io.lograft.cli.apply.model.DeclaredSettings;
import io.lograft.cli.apply.plan.ApplyChange;
import io.lograft.cli.apply.plan.MirroredTopicSteps;
import io.lograft.cli.topic.RetryingTopicCreator;
import io.lograft.client.Admin;
import io.lograft.client.LograftException;
import io.lograft.client.NewTopic;
import io.lograft.client.SchemaAdmin;
import io.lograft.client.TopicDescription;
import io.lograft.client.queue.NewQueue;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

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

    /** Throws LograftException if the step fails. */
    void execute(ApplyChange change) throws InterruptedException {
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
            String warning = new RetryingTopicCreator(admin, topic).create().warning();
            if (!warning.isEmpty()) {
                notes.println("warning: topic " + topic.name() + ": " + warning);
            }
        } catch (LograftException refused) {
            if (refused.code() != ErrorCode.TOPIC_ALREADY_EXISTS) {
                throw refused;
            }
            TopicDescription found = new Deadline(PROPAGATION)
                    .retrying(
                            () -> admin.describeTopics(List.of(topic.name())).getFirst(),
                            failed -> failed.code() == ErrorCode.UNKNOWN_TOPIC);
            if (new ClusterSnapshotReader(admin).isMirrored(found)) {
                admin.alterTopic(topic.name(), MirroredTopicSteps.ownSettings(topic), Set.of());
                return;
            }
            boolean isAsPlanned = List.of(0, found.partitions().size()).contains(topic.partitionCount())
                    && List.of(0, ClusterSnapshotReader.replicaCount(found)).contains(topic.replicationFactor())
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
