package io.lograft.broker.kafka.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.TopicId;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class CachedTopicTrackerTest {
    private static final long RESTORED_MS = 5_000_000;

    private final FuzzedMetadata world = new FuzzedMetadata();
    private final CachedTopicTracker connection = new CachedTopicTracker();
    private final TopicId deleted = new TopicId(1, 1);

    @BeforeEach
    void deleteAndCreateAgain() {
        world.topic(deleted, "orders", 6);
        world.submit(new MetadataCommand.AlterTopic(
                "orders", new TreeMap<>(Map.of("remote.storage.enable", "true")), new TreeSet<>(), false));
        world.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        world.topic(new TopicId(2, 2), "orders", 1);
    }

    private TopicImage orders() {
        return world.image().topic("orders").orElseThrow();
    }

    private void restore() {
        assertThat(world.submit(new MetadataCommand.RestoreFromStorage(
                                new RestoreStep.Undelete(deleted, 0, "", RESTORED_MS, true)))
                        .join()
                        .isOk())
                .isTrue();
    }

    @Test
    void aConnectionThatHasWrittenToTheReplacedTopicIsOutdatedUntilOneWriteIsRefused() {
        connection.wroteToReplaceable(orders());
        assertThat(connection.refusesWrite(orders(), RESTORED_MS)).isFalse();
        assertThat(connection.hasOutdatedTopic(world.image())).isFalse();

        restore();
        connection.wroteToReplaceable(orders());
        assertThat(connection.hasOutdatedTopic(world.image())).isTrue();

        assertThat(connection.refusesWrite(orders(), RESTORED_MS)).isTrue();
        assertThat(connection.refusesWrite(orders(), RESTORED_MS)).isFalse();
        assertThat(connection.hasOutdatedTopic(world.image())).isFalse();
        assertThat(connection.isWatching()).isFalse();
    }

    @Test
    void aNewConnectionIsRefusedOnlyWhileItsClientMayHaveOlderMetadata() {
        restore();
        connection.described(orders(), RESTORED_MS);

        assertThat(connection.refusesWrite(orders(), RESTORED_MS)).isFalse();
        assertThat(new CachedTopicTracker().refusesWrite(orders(), RESTORED_MS + 1))
                .isTrue();
        assertThat(new CachedTopicTracker().refusesWrite(orders(), RESTORED_MS + CachedTopicTracker.CACHE_MS_MAX))
                .isFalse();
    }

    @Test
    void noPatternMatchesTheReplacedTopic() {
        restore();

        assertThat(world.image().topics())
                .hasSize(2)
                .filteredOn(TopicImage::isListedForPatterns)
                .containsExactly(orders());
    }
}
