package io.lograft.broker.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class RemoteStorageGuardTest {
    private final CommandSubmitter controller = command -> CompletableFuture.completedFuture(CommandReply.OK);

    private CommandReply alter(boolean hasStore, String value) {
        SortedMap<String, String> set = new TreeMap<>(Map.of("remote.storage.enable", value));
        return new RemoteStorageGuard(controller, new BrokerId(2), hasStore)
                .redirectedTo(controller)
                .submit(new MetadataCommand.AlterTopic("orders", set, new TreeSet<>(), false))
                .join();
    }

    @Test
    void aBrokerWithoutAStoreRefusesUploadsAndNamesTheSetting() {
        assertThat(alter(false, "true").error()).isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(alter(false, "true").message()).contains("broker 2 has no remote.storage.url");
        assertThat(alter(false, "false").isOk()).isTrue();
        assertThat(alter(true, "true").isOk()).isTrue();
    }
}
