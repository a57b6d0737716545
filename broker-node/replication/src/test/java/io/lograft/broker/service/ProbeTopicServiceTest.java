package io.lograft.broker.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.concurrent.ManualLoop;
import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.ProbeTopicNames;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** The life of a probe's topic, with the real rules of the quorum and two brokers. */
final class ProbeTopicServiceTest {
    private static final BrokerId FIRST = FuzzedMetadata.SELF;
    private static final BrokerId SECOND = FuzzedMetadata.OTHER;

    private final FuzzedMetadata world = new FuzzedMetadata();
    private final ManualLoop time = new ManualLoop();
    private final List<MetadataCommand> delayed = new ArrayList<>();
    private boolean isControllerSilent;

    @Test
    void eachBrokerLeadsOnePartitionAndNothingStaysAfterTheRelease() {
        List<?> before = world.image().toRecords();
        ProbeTopicService service = started(FIRST);

        ProbeTopicService.Hold hold = service.hold(() -> {});
        sweep();

        TopicImage topic = world.image().topic(hold.name()).orElseThrow();
        assertThat(topic.internal()).isTrue();
        assertThat(topic.partitions()).extracting(PartitionImage::leader).containsExactly(1, 2);
        assertThat(topic.replicationFactor()).isEqualTo(2);
        assertThat(hold.leaders()).containsExactly(FIRST, SECOND);

        assertThat(service.release(hold).join().isOk()).isTrue();
        assertThat(world.image().toRecords()).isEqualTo(before);
    }

    @Test
    void aRestartedBrokerDeletesWhatItHeldAndLeavesTheProbesOfOthers() {
        service(FIRST).hold(() -> {});
        ProbeTopicService.Hold running = started(SECOND).hold(() -> {});

        started(FIRST);
        sweep();

        assertThat(probeTopics()).containsExactly(running.name());
    }

    @Test
    void theTaskOwnerDeletesTheTopicOfABrokerThatIsGone() {
        service(SECOND).hold(() -> {});
        started(FIRST);
        sweep();
        assertThat(probeTopics()).hasSize(1);

        world.submit(new MetadataCommand.FenceBrokers(
                        List.of(world.image().brokers().get(SECOND).ref())))
                .join();
        sweep();

        assertThat(probeTopics()).isEmpty();
    }

    @Test
    void aCreationThatIsCommittedAfterItsReleaseIsSweptAway() {
        ProbeTopicService service = started(FIRST);
        isControllerSilent = true;
        assertThat(service.release(service.hold(() -> {})).join().isOk()).isFalse();
        isControllerSilent = false;
        world.submit(delayed.getFirst()).join();
        assertThat(probeTopics()).hasSize(1);

        sweep();

        assertThat(probeTopics()).isEmpty();
    }

    @Test
    void holdsAreLimitedInNumberAndInTime() {
        ProbeTopicService service = started(FIRST);
        AtomicBoolean hasExpired = new AtomicBoolean();
        for (int count = 0; count < ProbeTopicService.HOLDS_MAX; count++) {
            service.hold(() -> hasExpired.set(true));
        }
        assertThatThrownBy(() -> service.hold(() -> {})).hasMessageContaining("8 probes already");

        time.pass(ProbeTopicService.HOLD_MS_MAX);
        sweep();

        assertThat(hasExpired).isTrue();
        assertThat(probeTopics()).isEmpty();
        assertThat(service.hold(() -> {}).created().join().isOk()).isTrue();
    }

    @Test
    void aUsersTopicWithSuchANameStays() {
        TopicId id = new TopicId(7, 7);
        new TopicAdminService(world::submit, ConfiguredTopicDefaults.STANDARD, world::image)
                .create(ProbeTopicNames.of(FIRST, id), 1, 1, Map.of(), false)
                .join();

        started(FIRST);
        sweep();

        assertThat(probeTopics()).hasSize(1);
    }

    /** A broker that does not sweep, as if it had crashed. */
    private ProbeTopicService service(BrokerId self) {
        return new ProbeTopicService(self, world::image, this::submit, ConfiguredTopicDefaults.STANDARD, time.loop());
    }

    private ProbeTopicService started(BrokerId self) {
        ProbeTopicService service = service(self);
        service.start();
        return service;
    }

    private CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
        if (!isControllerSilent) {
            return world.submit(command);
        }
        delayed.add(command);
        return CompletableFuture.completedFuture(MetadataCommandReply.refused(ErrorCode.REQUEST_TIMED_OUT, "silent"));
    }

    private void sweep() {
        time.pass(2 * ProbeTopicService.SWEEP_INTERVAL_MS);
    }

    private List<String> probeTopics() {
        return world.image().topicIdsByName().keySet().stream()
                .filter(name -> name.startsWith(ProbeTopicNames.PREFIX))
                .toList();
    }
}
