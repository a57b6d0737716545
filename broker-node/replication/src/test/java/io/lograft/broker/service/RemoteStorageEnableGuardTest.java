package io.lograft.broker.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.service.policy.TopicPolicyGuard;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.metadata.control.TopicSettingConflictFinder;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class RemoteStorageEnableGuardTest {
    private static final String KEY = "remote.storage.enable";

    private final List<MetadataCommand> submitted = new ArrayList<>();
    private final List<BrokerId> withoutStore = new ArrayList<>();
    private final RemoteStorageEnableGuard guard = new RemoteStorageEnableGuard(
            command -> {
                submitted.add(command);
                return CompletableFuture.completedFuture(MetadataCommandReply.OK);
            },
            () -> CompletableFuture.completedFuture(withoutStore));

    private static MetadataCommand alter(String value) {
        return new MetadataCommand.AlterTopic("orders", new TreeMap<>(Map.of(KEY, value)), new TreeSet<>(), false);
    }

    @Test
    void uploadsAreRefusedWhileAnyBrokerHasNoStore() {
        assertThat(guard.submit(alter("true")).join().isOk()).isTrue();

        withoutStore.add(new BrokerId(2));
        MetadataCommandReply refusal = guard.submit(alter("true")).join();

        assertThat(refusal.error()).isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(refusal.message()).contains("broker 2 has no remote.storage.url");
        assertThat(guard.submit(alter("false")).join().isOk()).isTrue();
    }

    @Test
    void theOtherTopicsOfARequestAreChanged() {
        withoutStore.add(new BrokerId(2));

        MetadataCommandReply whole = guard.submit(
                        new MetadataCommand.ChangeTopics(List.of(alter("true"), alter("false"))))
                .join();

        assertThat(((MetadataCommandReply.Parts) whole.result()).replies())
                .extracting(MetadataCommandReply::error)
                .containsExactly(ErrorCode.INVALID_CONFIG, ErrorCode.NONE);
        assertThat(submitted).containsExactly(alter("false"));
    }

    @Test
    void aNewTopicGetsTheBrokersDefaultUnlessItHasItsOwn() {
        TopicAdminService changes = new TopicAdminService(
                guard,
                ConfiguredTopicDefaults.STANDARD,
                ClusterImage::empty,
                Map.of(KEY, "true"),
                SettingLimitChecker.OnExcess.REFUSE,
                TopicPolicyGuard.unconfigured(),
                TopicSettingConflictFinder.UNCONFIGURED);

        assertThat(changes.stored(Map.of())).containsEntry(KEY, "true");
        assertThat(changes.stored(Map.of(KEY, ""))).containsEntry(KEY, "true");
        assertThat(changes.stored(Map.of(KEY, "false"))).doesNotContainEntry(KEY, "true");
    }
}
