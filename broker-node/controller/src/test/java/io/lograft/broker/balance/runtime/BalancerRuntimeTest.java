package io.lograft.broker.balance.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.Founding;
import io.lograft.broker.MetadataCommandFixture;
import io.lograft.broker.balance.BalanceEffect;
import io.lograft.broker.balance.BalanceSettings;
import io.lograft.broker.balance.BalanceStatus;
import io.lograft.broker.balance.BrokerLoadReport;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.control.MetadataCommandResult;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The shell in virtual time, with a cluster of four brokers of which the last is down. */
final class BalancerRuntimeTest implements BalancerPort {
    private final List<BrokerId> asked = new ArrayList<>();
    private final List<MetadataCommand> commands = new ArrayList<>();
    private long nowMs = 1_000;
    private final EventLoop loop = EventLoop.withoutThread(
            "balancer",
            new Clock() {
                @Override
                public long nowMs() {
                    return nowMs;
                }

                @Override
                public long wallMs() {
                    return nowMs;
                }
            },
            () -> {});
    private final BalancerRuntime runtime = new BalancerRuntime(loop, this);
    private ClusterImage image = ClusterImage.empty();
    private boolean isController = true;

    private void form() {
        Founding.commands("test").forEach(this::apply);
        for (int id = 1; id <= 4; id++) {
            apply(MetadataCommandFixture.registerBroker(
                    new BrokerId(id), new UUID(1, id), "", new BrokerAddress("host", id, ""), List.of(), true));
            apply(new MetadataCommand.UnfenceBroker(
                    image.brokers().get(new BrokerId(id)).ref(), List.of()));
        }
        apply(new MetadataCommand.CreateTopic(
                new TopicId(1, 1), "t", 4, 3, new TreeMap<>(), TopicDefaults.STANDARD, 0, false, false, false));
        apply(new MetadataCommand.FenceBrokers(
                List.of(image.brokers().get(new BrokerId(4)).ref())));
        runtime.start();
    }

    @Test
    void healingBeginsThoughNoBrokerEverAnswersAndTheDeadOneIsNotAsked() {
        form();
        run(20_000);
        assertThat(runtime.lastStatus().orElseThrow().inProgress()).hasSize(3);
        assertThat(commands)
                .filteredOn(MetadataCommand.MoveReplicas.class::isInstance)
                .hasSize(1);
        assertThat(asked).isNotEmpty().doesNotContain(new BrokerId(4));
    }

    @Test
    void aDeposedControllerStopsAndTurnsQuestionsAway() {
        form();
        run(4_000);
        isController = false;
        CompletableFuture<BalanceStatus> status = runtime.status();
        run(20_000);
        assertThat(status).isCompletedExceptionally();
        assertThat(runtime.lastStatus()).isEmpty();
        assertThat(commands).noneMatch(MetadataCommand.MoveReplicas.class::isInstance);
    }

    private void run(long ms) {
        for (long endMs = nowMs + ms; nowMs < endMs; nowMs += 100) {
            loop.runBatch();
        }
    }

    private MetadataCommandReply apply(MetadataCommand command) {
        MetadataCommandResult decision = MetadataCommandDispatcher.decide(image, image.index() + 1, command);
        image = image.apply(image.index() + 1, decision.records());
        return decision.reply();
    }

    @Override
    public Optional<View> view() {
        return isController ? Optional.of(new View(image, List.of())) : Optional.empty();
    }

    @Override
    public BalanceSettings settings(ClusterImage now) {
        Map<String, String> file = Map.of("balance.mode", "heal", "balance.dead.after.ms", "5000");
        return BalanceSettings.of(
                new BrokerSettings(now, new BrokerId(1), setting -> Optional.ofNullable(file.get(setting.key()))));
    }

    @Override
    public CompletableFuture<BrokerLoadReport> report(BrokerId broker) {
        asked.add(broker);
        return new CompletableFuture<>();
    }

    @Override
    public CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
        commands.add(command);
        return CompletableFuture.completedFuture(apply(command));
    }

    @Override
    public CompletableFuture<?> moveToDisk(BalanceEffect.MoveToDisk move) {
        throw new AssertionError("no disk is full");
    }

    @Override
    public CompletableFuture<?> addVoter(BrokerId broker) {
        throw new AssertionError("no broker votes here");
    }

    @Override
    public CompletableFuture<?> removeVoter(BrokerId broker) {
        throw new AssertionError("no broker votes here");
    }

    @Override
    public CompletableFuture<?> moveVote(BrokerId from, BrokerId to) {
        throw new AssertionError("no broker votes here");
    }
}
