package io.lograft.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lograft.broker.Founding;
import io.lograft.broker.MetadataCommandFixture;
import io.lograft.metadata.codec.MetadataRecordCodec;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.control.MetadataBackupRestorer;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.SessionResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Images of one Raft log, and of two logs that share their beginning. */
final class MetadataDivergenceTest {
    private static final BrokerId ONE = new BrokerId(1);
    private static final BrokerId TWO = new BrokerId(2);

    private long incarnations;
    private final ClusterImage shared = afterStarts(formed(), ONE, TWO);

    private static ClusterImage formed() {
        ClusterImage image = ClusterImage.empty();
        for (MetadataCommand command : Founding.commands("cluster")) {
            image = after(image, command);
        }
        return image;
    }

    private static ClusterImage after(ClusterImage image, MetadataCommand command) {
        long index = image.index() + 1;
        return image.apply(
                index, MetadataCommandDispatcher.decide(image, index, command).records());
    }

    private ClusterImage afterStarts(ClusterImage before, BrokerId... brokers) {
        ClusterImage image = before;
        for (BrokerId broker : brokers) {
            image = after(
                    image,
                    MetadataCommandFixture.registerBroker(
                            broker,
                            new UUID(1, ++incarnations),
                            "cluster",
                            new BrokerAddress("host", broker.value(), ""),
                            List.of(new DirectoryId(new UUID(2, broker.value()))),
                            true));
        }
        return image;
    }

    @Test
    void noTwoImagesOfOneLogDivergeEvenAcrossARestore() {
        List<ClusterImage> images = new ArrayList<>(List.of(ClusterImage.empty(), shared));
        for (BrokerId broker : List.of(ONE, ONE, TWO, new BrokerId(3), ONE)) {
            images.add(afterStarts(images.getLast(), broker));
        }
        images.add(MetadataBackupRestorer.of(shared, 1_800_000_000_000L));
        images.add(afterStarts(images.getLast(), TWO));

        for (ClusterImage one : images) {
            assertThat(images)
                    .allSatisfy(other ->
                            assertThat(MetadataDivergence.between(one, other)).isEmpty());
        }
    }

    @Test
    void aRegistrationProvesADivergenceAlthoughTheOldQuorumHasReachedAHigherIndex() {
        ClusterImage right = afterStarts(shared, ONE);
        ClusterImage wrong = afterStarts(shared, TWO, ONE, ONE);

        assertThat(ofCopy(right, wrong)).isEqualTo(OptionalLong.of(shared.index() + 1));
    }

    @Test
    void twoRegistrationsWithTheSameEpochDifferInTheirIncarnations() {
        assertThat(MetadataDivergence.between(afterStarts(shared, ONE), afterStarts(shared, ONE)))
                .isEqualTo(OptionalLong.of(shared.index() + 1));
    }

    @Test
    void aCopyCannotBeFromAfterTheRegistrationOfTheProcessThatReadsIt() {
        ClusterImage right = afterStarts(shared, TWO, TWO, ONE);
        ClusterImage wrong = afterStarts(shared, ONE);

        assertThat(ofCopy(right, wrong)).isEqualTo(OptionalLong.of(shared.index() + 1));
        assertThat(ofCopy(shared, wrong)).isEmpty();
    }

    @Test
    void anUnfencingThatTheQuorumLacksProvesADivergenceAfterAnyNumberOfStarts() {
        ClusterImage old = unfenced(shared);
        ClusterImage right = unfenced(afterStarts(after(old, fencing(old)), ONE));
        ClusterImage wrong = afterStarts(after(old, fencing(old)), TWO, TWO, TWO, TWO, ONE);

        assertThat(ofCopy(right, wrong)).isPresent();
        assertThat(ofCopy(old, wrong)).isEmpty();
    }

    /** As with a controller that knows only the registration. */
    private static OptionalLong ofCopy(ClusterImage copy, ClusterImage quorum) {
        return MetadataDivergence.ofCopy(
                copy, quorum, ONE, quorum.broker(ONE).orElseThrow().epoch() - 1);
    }

    private static ClusterImage unfenced(ClusterImage image) {
        return after(
                image,
                new MetadataCommand.UnfenceBroker(
                        image.broker(ONE).orElseThrow().ref(), List.of()));
    }

    private static MetadataCommand fencing(ClusterImage image) {
        return new MetadataCommand.FenceBrokers(
                List.of(image.broker(ONE).orElseThrow().ref()));
    }

    @Test
    void aRunningBrokerDoesNotTakeAnImageOfAnotherLog() {
        ClusterImage right = afterStarts(shared, ONE);
        MetadataImageTracker tracker = new MetadataImageTracker();
        assertThat(tracker.apply(whole(right))).isEqualTo(MetadataImageTracker.Outcome.APPLIED);

        assertThat(tracker.apply(whole(shared))).isEqualTo(MetadataImageTracker.Outcome.OUT_OF_STEP);
        assertThat(tracker.apply(whole(afterStarts(shared, TWO, ONE))))
                .isEqualTo(MetadataImageTracker.Outcome.DIVERGED);
        assertThat(tracker.image()).isEqualTo(right);
    }

    private static SessionResponse.ImagePart whole(ClusterImage image) {
        return SessionResponse.ImagePart.newBuilder()
                .setIndex(image.index())
                .setLast(true)
                .addAllRecords(image.toRecords().stream()
                        .map(record -> ByteString.copyFrom(MetadataRecordCodec.toBytes(record)))
                        .toList())
                .build();
    }
}
