package io.lograft.broker.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.broker.participant.TransactionRequest;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.record.TransactionMarker;
import io.lograft.testing.Growth;
import io.lograft.testing.ReachableObjects;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a shard keeps, and what its successor loads, after many transactions and expired ids. */
final class TransactionShardGrowthTest {
    private final ShardScene scene = new ShardScene();

    @Test
    void endedTransactionsAndExpiredIdsLeaveNothing() {
        Growth.assertNone(
                10,
                this::age,
                () -> Map.of(
                        "objects", ReachableObjects.count(scene.shard, scene),
                        "estimated bytes", scene.shard.sizeBytes(),
                        "stored objects", ReachableObjects.count(compactedLog())));
    }

    /** The lasting id commits, and lets a transaction time out. Another id is used once. */
    private void age(int step) {
        ShardScene.granted(scene.replyTo(scene.sendRenewing(fresh ->
                new TransactionRequest.Init("guest-" + step, ShardScene.TIMEOUT_MS, Optional.empty(), fresh))));
        for (int day = 0; day < 4; day++) {
            TransactionalProducerIdAndEpoch producer = scene.init();
            var partition = new TransactionParticipant.Partition(new PartitionId(new TopicId(step, day), 0));
            scene.add(producer, partition, new TransactionParticipant.Group("group-" + step));
            if (day % 2 == 0) {
                scene.end(producer, TransactionMarker.Outcome.COMMIT, TransactionProtocolVersion.CLASSIC);
            }
            scene.pass(2 * ShardScene.TIMEOUT_MS);
            assertThat(scene.writeMarkers()).hasSize(2);
            scene.pass(TransactionSettings.DEFAULT.idExpirationMs() / 3);
        }
    }

    private Map<String, TransactionalIdImage> compactedLog() {
        Map<String, TransactionalIdImage> newest = new HashMap<>();
        scene.log.forEach(record -> newest.compute(
                record.transactionalId(), (id, former) -> record.image().orElse(null)));
        return newest;
    }
}
