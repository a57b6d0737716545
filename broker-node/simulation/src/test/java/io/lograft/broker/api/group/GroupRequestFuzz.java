package io.lograft.broker.api.group;

import io.lograft.broker.api.NothingElse;
import io.lograft.broker.budget.GroupCoordinatorMemoryBudget;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.fuzz.FuzzChecks;
import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.broker.fuzz.FuzzedService;
import io.lograft.broker.fuzz.FuzzedState;
import io.lograft.broker.group.Group;
import io.lograft.broker.group.GroupCoordinatorSettings;
import io.lograft.broker.group.GroupKind;
import io.lograft.broker.group.classic.ClassicGroup;
import io.lograft.broker.group.consumer.ConsumerGroup;
import io.lograft.broker.group.runtime.GroupCoordinatorRuntime;
import io.lograft.broker.group.runtime.PeerLogStartLookup;
import io.lograft.broker.group.service.GroupCoordinatorService;
import io.lograft.broker.group.service.MissingOffsetResolver;
import io.lograft.broker.group.share.ShareGroup;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.model.InternalTopic;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Requests of consumer groups, from the bytes to a real coordinator with its log, and back: several calls, each after two
 * bytes with its size. Some wait for other members, whom an input may bring. See {@link FuzzedService}.
 */
public final class GroupRequestFuzz {
    private static final int EXPANDED_BYTES_MAX = 4 << 20;

    private GroupRequestFuzz() {}

    public static void fuzzerTestOneInput(byte[] input) {
        FuzzChecks.withinMemory(input.length, EXPANDED_BYTES_MAX, () -> {
            try (FuzzedBroker broker = new FuzzedBroker()) {
                FuzzedService service = new FuzzedService(service(broker).bindService(), broker::settle);
                broker.settle();
                for (byte[] call : FuzzedService.split(input)) {
                    service.callThatMayWait(call);
                }
                broker.checkLogs();
            }
        });
    }

    private static GroupServiceApi service(FuzzedBroker broker) {
        FuzzedMetadata metadata = new FuzzedMetadata();
        metadata.topic(FuzzedBroker.OFFSETS.topic(), InternalTopic.OFFSETS.topicName(), 1);
        metadata.topic(FuzzedBroker.TOPIC, "orders", 3);
        GroupCoordinatorRuntime coordinators = new GroupCoordinatorRuntime(
                broker.loops(),
                () -> true,
                metadata::image,
                GroupCoordinatorSettings.DEFAULT,
                GroupRequestFuzz::create,
                (reader, name) -> true,
                GroupCoordinatorMemoryBudget.unlimited());
        broker.registry().find(FuzzedBroker.OFFSETS).ifPresent(coordinators::added);
        CoordinatorTopic topic = new CoordinatorTopic(
                InternalTopic.OFFSETS,
                metadata::image,
                metadata::submit,
                new CoordinatorTopic.Settings(1, 1, 1 << 20, ConfiguredTopicDefaults.STANDARD));
        FuzzedState state = new FuzzedState(metadata);
        return new GroupServiceApi(
                coordinators,
                new GroupCoordinatorService(
                        coordinators,
                        topic,
                        () -> CompletableFuture.completedFuture(null),
                        new MissingOffsetResolver(
                                metadata::image, () -> 0, new PeerLogStartLookup(other -> Optional.empty()))),
                state,
                new NothingElse());
    }

    private static Group create(String groupId, GroupKind kind) {
        return switch (kind) {
            case CLASSIC -> new ClassicGroup(groupId);
            case CONSUMER -> new ConsumerGroup(groupId);
            case SHARE -> new ShareGroup(groupId);
        };
    }
}
