package io.lograft.broker.api.queue;

import io.lograft.broker.access.Caller;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.queue.service.DeadLetterTopicAuthorizer;
import io.lograft.broker.queue.service.ShareGroupService;
import io.lograft.broker.service.MetadataCommandSubmitter;
import io.lograft.broker.service.SettingChange;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.AlterQueueRequest;
import io.lograft.proto.v1.AlterQueueResponse;
import io.lograft.proto.v1.CreateQueueRequest;
import io.lograft.proto.v1.CreateQueueResponse;
import io.lograft.proto.v1.DeleteQueueResponse;
import io.lograft.proto.v1.DescribeQueueResponse;
import io.lograft.wire.GrpcErrors;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Serves the gRPC calls that create, alter, describe and delete queues. A call is served on the broker that is the
 * queue's coordinator. A failed future carries the gRPC status to send to the client. Thread-safe.
 */
record QueueAdminGrpcHandler(
        ShareGroupService groups,
        QueueSettingsView settingsView,
        MetadataCommandSubmitter controller,
        DeadLetterTopicAuthorizer deadLetters) {

    /** Creates a queue. Its settings are stored first, so that no worker finds the queue without them. */
    CompletableFuture<CreateQueueResponse> create(Optional<Caller> caller, CreateQueueRequest request) {
        String queue = QueueServiceCodec.queue(request.getQueue());
        return groups.describe(queue).thenCompose(found -> {
            if (!(found instanceof GroupReply.Refused refused && refused.code() == ErrorCode.UNKNOWN_GROUP)) {
                accepted(found);
                return CompletableFuture.completedFuture(
                        CreateQueueResponse.newBuilder().setExisted(true).build());
            }
            settingsView.checkBackoffs(request.getSettingsMap(), request.getTopicsList());
            caller.filter(user -> user.authorizer().mode() != SecurityMode.OPEN)
                    .ifPresent(user -> refuseInherited(queue, request));
            SortedMap<String, String> settings = new TreeMap<>(request.getDefaultSettingsMap());
            // A dead-letter topic that the group has already is checked and prepared like a new one.
            settings.replaceAll(ownSettings(queue)::getOrDefault);
            settings.putAll(request.getSettingsMap());
            return change(
                            caller,
                            new DeadLetterTopicAuthorizer.Change(
                                    queue, settings, List.of(), request.getTopicsList(), request.getValidateOnly()))
                    .thenCompose(done -> request.getValidateOnly()
                            ? CompletableFuture.<GroupReply>completedFuture(GroupReply.Done.INSTANCE)
                            : groups.create(queue).thenApply(QueueAdminGrpcHandler::accepted))
                    .thenApply(created -> CreateQueueResponse.newBuilder()
                            .setPreparesDeadLetterTopic(true)
                            .build());
        });
    }

    /**
     * Rejects a creation that would silently inherit the group's dead-letter topic. Another user may have set that
     * before the queue had topics, and so without permission to read them. A restore names no topics, and keeps the
     * saved setting.
     */
    private void refuseInherited(String queue, CreateQueueRequest request) {
        String key = QueueSettingTable.SHARE_DEAD_LETTER_TOPIC.key();
        String inherited = ownSettings(queue).getOrDefault(key, "");
        if (request.getTopicsCount() > 0
                && !inherited.isEmpty()
                && !request.containsSettings(key)
                && !inherited.equals(request.getDefaultSettingsOrDefault(key, ""))) {
            throw GrpcErrors.exception(
                    ErrorCode.INVALID_CONFIG,
                    "the group '" + queue + "' has the dead-letter topic " + inherited
                            + " already; name that topic or another one, for example with --dead-letter");
        }
    }

    CompletableFuture<AlterQueueResponse> alter(Optional<Caller> caller, AlterQueueRequest request) {
        return describe(request.getQueue())
                .thenCompose(queue -> {
                    settingsView.checkBackoffs(request.getSetMap(), queue.getTopicsList());
                    return change(
                            caller,
                            new DeadLetterTopicAuthorizer.Change(
                                    request.getQueue(),
                                    request.getSetMap(),
                                    request.getRemoveList(),
                                    List.of(),
                                    false));
                })
                .thenApply(done -> AlterQueueResponse.getDefaultInstance());
    }

    private CompletableFuture<Void> change(Optional<Caller> caller, DeadLetterTopicAuthorizer.Change change) {
        return deadLetters
                .change(
                        caller,
                        change,
                        (set, removed, isValidateOnly) ->
                                controller.submit(alteration(change.queue(), set, removed, isValidateOnly)))
                .thenAccept(reply -> check(reply.error(), reply.message()));
    }

    /** Values may have units, such as {@code 1h}, as for any other group. */
    private static MetadataCommand.AlterSettings alteration(
            String queue, Map<String, String> written, Collection<String> removed, boolean isValidateOnly) {
        SettingsOwner owner = SettingsOwner.group(queue);
        SettingChange change = SettingChange.of(owner, written, removed);
        return new MetadataCommand.AlterSettings(owner, change.set(), change.removed(), isValidateOnly);
    }

    CompletableFuture<DescribeQueueResponse> describe(String queue) {
        return groups.describe(QueueServiceCodec.queue(queue)).thenCompose(reply -> {
            GroupOverview group = ((GroupReply.Described) accepted(reply)).description();
            return groups.queues().topics(queue).thenApply(topics -> {
                check(topics.error(), topics.message());
                ClusterImage image = settingsView.state().image();
                return DescribeQueueResponse.newBuilder()
                        .setState(group.state())
                        .addAllMembers(group.members().stream()
                                .map(QueueServiceCodec::member)
                                .toList())
                        .addAllTopics(topics.topics().stream().sorted().toList())
                        .putAllSettings(settingsView.settings(image, queue))
                        .setMetadataIndex(image.index())
                        .setCoordinator(settingsView.state().self().value())
                        .setRedrives(true)
                        .setPreparesDeadLetterTopic(true)
                        .putAllDeadLetterTopicNeeds(deadLetters.topics().requiredChanges(queue, topics.topics()))
                        .build();
            });
        });
    }

    /** Deletes a queue and its settings, so that a new queue with the same name does not inherit them. */
    CompletableFuture<DeleteQueueResponse> delete(String queue) {
        return groups.delete(QueueServiceCodec.queue(queue))
                .thenApply(QueueAdminGrpcHandler::accepted)
                .thenCompose(deleted -> submit(new MetadataCommand.AlterSettings(
                        SettingsOwner.group(queue),
                        new TreeMap<>(),
                        new TreeSet<>(ownSettings(queue).keySet()),
                        false)))
                .thenApply(done -> DeleteQueueResponse.getDefaultInstance());
    }

    private Map<String, String> ownSettings(String queue) {
        return settingsView.state().image().settings(SettingsOwner.group(queue));
    }

    private CompletableFuture<Void> submit(MetadataCommand command) {
        return controller.submit(command).thenAccept(reply -> check(reply.error(), reply.message()));
    }

    static GroupReply accepted(GroupReply reply) {
        if (reply instanceof GroupReply.Refused refused) {
            check(refused.code(), refused.message());
        }
        return reply;
    }

    private static void check(ErrorCode code, String message) {
        if (code != ErrorCode.NONE) {
            throw GrpcErrors.exception(code, message);
        }
    }
}
