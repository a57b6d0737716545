package io.lograft.broker.balance.runtime;

import io.lograft.broker.balance.BalanceEffect;
import io.lograft.broker.balance.BalanceSettings;
import io.lograft.broker.balance.BalanceStatus;
import io.lograft.broker.balance.BrokerLoadReport;
import io.lograft.broker.balance.ClusterBalancer;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.PlannedMove;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.wire.GrpcErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the balancer, which moves replicas automatically, while this broker is the controller. Each round collects the
 * live brokers' disk reports, plans moves, and carries out the plan. Owned by: balancer loop, except for the public
 * methods, which any thread may call.
 *
 * <p>A round visits all replicas, so the pause after a slow round is longer.
 */
public final class BalancerRuntime {
    static final long TICK_MS = 1_000;
    static final long IDLE_PAUSE_MS = 10_000;

    /** A broker that has not reported by then is planned with its last report, or without one. */
    static final long REPORT_MS_MAX = 2_000;

    /** The pause after a round is at least so many times as long as its planning took. */
    private static final int PAUSE_FACTOR = 10;

    private static final int ROUNDS_UNTIL_DEAD_MIN = 5;

    private static final Logger LOG = LoggerFactory.getLogger(BalancerRuntime.class);

    private final EventLoop loop;
    private final BalancerPort port;
    private volatile Optional<BalanceStatus> status = Optional.empty();
    /** Null unless this broker is the controller. */
    private ClusterBalancer balancer;

    private ClusterImage planned = ClusterImage.empty();
    private List<CompletableFuture<BalanceStatus>> statusRequests = new ArrayList<>();
    private long plannedMs;
    private long earliestMs;
    private boolean hadEffects;
    private boolean isInRound;
    private boolean isChangingVoters;

    public BalancerRuntime(EventLoop loop, BalancerPort port) {
        this.loop = loop;
        this.port = port;
    }

    public void start() {
        loop.execute(() -> loop.scheduleEvery(TICK_MS, this::tick));
    }

    /** The outcome of the last round; empty unless this broker is the controller. */
    public Optional<BalanceStatus> lastStatus() {
        return status;
    }

    /** The outcome of a round that has seen the present brokers and settings. Fails unless this is the controller. */
    public CompletableFuture<BalanceStatus> status() {
        CompletableFuture<BalanceStatus> result = new CompletableFuture<>();
        loop.execute(() -> {
            if (status.isPresent()
                    && !isInRound
                    && port.view()
                            .filter(view -> view.image().index() == planned.index())
                            .isPresent()) {
                result.complete(status.get());
            } else {
                statusRequests.add(result);
                tick();
            }
        });
        return result;
    }

    /** Plans an operator's rebalance from new reports. Fails unless this is the controller. */
    public CompletableFuture<List<PlannedMove>> planRebalance(long throttleBytesPerSecond) {
        CompletableFuture<List<PlannedMove>> result = new CompletableFuture<>();
        loop.execute(() -> afterReports(view -> view.ifPresentOrElse(
                now -> result.complete(balancer.rebalance(
                        now.image(),
                        port.settings(now.image()),
                        throttleBytesPerSecond,
                        loop.clock().wallMs())),
                () -> result.completeExceptionally(notController()))));
        return result;
    }

    /** Starts these moves. The reply is the first refusal, if there is any. */
    public CompletableFuture<MetadataCommandReply> begin(List<PlannedMove> moves) {
        CompletableFuture<MetadataCommandReply> all = CompletableFuture.completedFuture(MetadataCommandReply.OK);
        for (MetadataCommand command : ClusterBalancer.commands(moves)) {
            all = all.thenCompose(
                    before -> port.submit(command).thenApply(reply -> before.isOk() ? firstRefusal(reply) : before));
        }
        return all;
    }

    private void tick() {
        Optional<BalancerPort.View> view = refreshView();
        long nowMs = loop.clock().nowMs();
        if (view.isEmpty() || isInRound || nowMs < earliestMs) {
            return;
        }
        if (!statusRequests.isEmpty() || isDue(view.get().image(), nowMs)) {
            isInRound = true;
            afterReports(this::decide);
        }
    }

    /**
     * Returns the current view, and creates or drops the balancer as this broker gains or loses the controller role.
     */
    private Optional<BalancerPort.View> refreshView() {
        Optional<BalancerPort.View> view = port.view();
        if (view.isEmpty()) {
            balancer = null;
            status = Optional.empty();
            takeStatusRequests().forEach(request -> request.completeExceptionally(notController()));
        } else if (balancer == null) {
            balancer = new ClusterBalancer(loop.clock().wallMs());
        }
        return view;
    }

    /**
     * Returns true if a round is due: at once while there is work, and otherwise often enough to notice dead brokers on
     * time.
     */
    private boolean isDue(ClusterImage image, long nowMs) {
        BalanceSettings settings = port.settings(image);
        return hadEffects
                || nowMs >= plannedMs + Math.min(IDLE_PAUSE_MS, settings.deadAfterMs() / ROUNDS_UNTIL_DEAD_MIN)
                || !image.brokers().equals(planned.brokers())
                || status.map(last -> last.inProgress().findAny().isPresent()
                                || !last.settings().equals(settings))
                        .orElse(true);
    }

    /** Collects the brokers' reports, and then continues. */
    private void afterReports(Consumer<Optional<BalancerPort.View>> next) {
        CompletableFuture<?>[] reports = refreshView().stream()
                .flatMap(view -> view.image().replicaBrokers().stream())
                .filter(BrokerImage::isLive)
                .map(broker -> port.report(broker.id())
                        .handleAsync((report, failure) -> reported(broker.id(), report, failure), loop))
                .toArray(CompletableFuture[]::new);
        CompletableFuture<Void> enough = CompletableFuture.allOf(reports);
        EventLoop.Timer timer = loop.schedule(REPORT_MS_MAX, () -> enough.complete(null));
        enough.whenComplete((done, failure) -> loop.execute(() -> {
            timer.cancel();
            next.accept(refreshView());
        }));
    }

    private Void reported(BrokerId broker, BrokerLoadReport report, Throwable failure) {
        if (failure != null) {
            LOG.debug("broker {} did not report its disks: {}", broker, failure.getMessage());
        } else if (balancer != null) {
            balancer.reported(broker, report, loop.clock().wallMs());
        }
        return null;
    }

    private void decide(Optional<BalancerPort.View> view) {
        if (view.isEmpty()) {
            isInRound = false;
            return;
        }
        long startMs = loop.clock().nowMs();
        planned = view.get().image();
        ClusterBalancer.Round round = balancer.decide(
                planned,
                view.get().voters(),
                port.settings(planned),
                loop.clock().wallMs());
        plannedMs = loop.clock().nowMs();
        earliestMs = plannedMs + Math.min(IDLE_PAUSE_MS, PAUSE_FACTOR * (plannedMs - startMs));
        hadEffects = !round.effects().isEmpty();
        List<CompletableFuture<BalanceStatus>> requests = takeStatusRequests();
        // The next round must see the outcome of this one's commands, or it would plan the same moves again.
        CompletableFuture.allOf(round.effects().stream().map(this::execute).toArray(CompletableFuture[]::new))
                .whenComplete((done, failure) -> loop.execute(() -> {
                    isInRound = false;
                    status = Optional.of(round.status()).filter(last -> balancer != null);
                    requests.forEach(request -> request.complete(round.status()));
                }));
    }

    private CompletableFuture<?> execute(BalanceEffect effect) {
        switch (effect) {
            case BalanceEffect.Submit submit -> {
                return port.submit(submit.command()).thenAccept(reply -> log(submit.command(), firstRefusal(reply)));
            }
            case BalanceEffect.MoveToDisk move -> {
                var unused = attempt(
                        "moving " + move.partition() + " to another disk of broker " + move.broker(),
                        port.moveToDisk(move));
            }
            case BalanceEffect.AddVoter add ->
                changeVoters("giving broker " + add.broker() + " a vote", () -> port.addVoter(add.broker()));
            case BalanceEffect.MoveVote move ->
                changeVoters(
                        "moving the vote of broker " + move.from() + " to broker " + move.to(),
                        () -> port.moveVote(move.from(), move.to()));
            case BalanceEffect.RemoveVoter remove ->
                changeVoters("taking the vote of broker " + remove.broker(), () -> port.removeVoter(remove.broker()));
        }
        return CompletableFuture.completedFuture(null);
    }

    /** Starts a voter change unless one is running. It may take minutes, and the rounds continue meanwhile. */
    private void changeVoters(String what, Supplier<CompletableFuture<?>> change) {
        if (!isChangingVoters) {
            isChangingVoters = true;
            attempt(what, change.get())
                    .thenAccept(failure -> loop.execute(() -> {
                        isChangingVoters = false;
                        if (balancer != null) {
                            balancer.votersChanged(failure);
                        }
                    }));
        }
    }

    /** Logs an action and its failure. The result is the error message, or empty on success. */
    private static CompletableFuture<Optional<String>> attempt(String what, CompletableFuture<?> outcome) {
        LOG.info("{}", what);
        return outcome.handle((done, failure) -> {
            if (failure != null) {
                LOG.warn("{} failed, and is tried again: {}", what, failure.getMessage());
            }
            return Optional.ofNullable(failure)
                    .map(failed -> GrpcErrors.of(failed).message());
        });
    }

    private static void log(MetadataCommand command, MetadataCommandReply reply) {
        if (!reply.isOk()) {
            LOG.info("a step of healing is planned again, because it was refused: {}", reply.message());
        } else if (command instanceof MetadataCommand.MoveReplicas move) {
            move.moves().stream()
                    .collect(Collectors.groupingBy(
                            one -> one.target().isEmpty()
                                    ? "staying where they are"
                                    : "moving because " + one.reason().clause(),
                            Collectors.counting()))
                    .forEach((what, count) -> LOG.info("partitions {}: {}", what, count));
        } else if (command instanceof MetadataCommand.ObserveBroker seen
                && !seen.obstacle().isEmpty()) {
            LOG.warn("healing cannot proceed: {}", seen.obstacle());
        }
    }

    private static MetadataCommandReply firstRefusal(MetadataCommandReply reply) {
        return reply.result() instanceof MetadataCommandReply.Parts parts
                ? parts.replies().stream()
                        .filter(part -> !part.isOk())
                        .findFirst()
                        .orElse(MetadataCommandReply.OK)
                : reply;
    }

    private List<CompletableFuture<BalanceStatus>> takeStatusRequests() {
        List<CompletableFuture<BalanceStatus>> taken = statusRequests;
        statusRequests = new ArrayList<>();
        return taken;
    }

    private static RuntimeException notController() {
        return GrpcErrors.exception(
                ErrorCode.CONTROLLER_UNAVAILABLE, "the broker that was asked is not the controller");
    }
}
