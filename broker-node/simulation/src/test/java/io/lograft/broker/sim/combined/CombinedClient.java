package io.lograft.broker.sim.combined;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.participant.TransactionalBatchInfo;
import io.lograft.broker.remote.restore.RestoreFailures;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.service.read.FetchStartPosition;
import io.lograft.broker.sim.SimClientLink;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.model.InternalTopic;
import io.lograft.model.Isolation;
import io.lograft.model.PartitionId;
import io.lograft.record.BatchOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One client's connections to a cluster. Each request is sent once, and its answer is empty if the client has waited in
 * vain. No answer comes once the cluster is lost.
 */
final class CombinedClient {
    private static final double MISHAP_CHANCE = 0.02;

    private final CombinedCluster cluster;
    private final SimWorld world;
    private final Map<PartitionId, SimClientLink> links = new HashMap<>();
    private int operatedBroker = 1;

    /** What a broker does with a request. */
    interface Request<R> {
        CompletableFuture<R> at(CombinedBroker broker, SimClientLink.Arrival arrival);
    }

    CombinedClient(CombinedCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.run().world();
    }

    <R> void toLeader(PartitionId partition, Request<R> request, Consumer<Optional<R>> answer) {
        links.computeIfAbsent(partition, absent -> new SimClientLink(cluster.sim(), partition, MISHAP_CHANCE))
                .<R>send(at -> request.at(cluster.broker(at.process()), at), reply -> {
                    if (!cluster.sim().isLost()) {
                        answer.accept(reply);
                    }
                });
    }

    /** If the coordinators' topic is missing, the client asks any broker for it instead. */
    <R> void toCoordinator(InternalTopic topic, String key, Request<R> request, Consumer<Optional<R>> answer) {
        Optional<PartitionId> partition = cluster.coordinator(topic, key);
        if (partition.isPresent()) {
            toLeader(partition.get(), request, answer);
        } else {
            cluster.anyBroker()
                    .ifPresent(broker -> broker.process().serve(() -> {
                        var unused = broker.topic(topic).find(key);
                    }));
            cluster.after(world.between(50, 200), () -> answer.accept(Optional.empty()));
        }
    }

    /** An operator's long call to any broker. Its answer is empty if it is refused, or if that broker dies. */
    <R> void operate(Function<CombinedBroker, CompletableFuture<R>> call, Consumer<Optional<R>> answer) {
        operateAt(cluster.anyBroker(), call, answer);
    }

    <R> void operateAt(
            Optional<CombinedBroker> chosen,
            Function<CombinedBroker, CompletableFuture<R>> call,
            Consumer<Optional<R>> answer) {
        CombinedBroker broker = chosen.orElse(null);
        if (broker == null) {
            cluster.after(0, () -> answer.accept(Optional.empty()));
            return;
        }
        operatedBroker = broker.process().id();
        CompletableFuture<R> outcome =
                CompletableFuture.completedFuture(broker).thenComposeAsync(call, broker.process()::serve);
        await(broker.process(), outcome, answer);
    }

    private <R> void await(SimProcess process, CompletableFuture<R> outcome, Consumer<Optional<R>> answer) {
        cluster.after(world.between(1, 50), () -> {
            if (!process.isAlive()) {
                answer.accept(Optional.empty());
            } else if (!outcome.isDone()) {
                await(process, outcome, answer);
            } else if (outcome.isCompletedExceptionally()) {
                Throwable failure = outcome.exceptionNow();
                RequestFailedException refusal = RestoreFailures.of(failure)
                        .orElseThrow(() -> new IllegalStateException("an operator's call has failed", failure));
                world.trace(() -> "the operator is told: " + refusal.getMessage());
                answer.accept(Optional.empty());
            } else {
                world.trace(() -> "the operator is told: "
                        + outcome.resultNow().toString().replaceAll("\\s+", " "));
                answer.accept(Optional.of(outcome.resultNow()));
            }
        });
    }

    /** The broker of the last {@link #operate}. */
    int operatedBroker() {
        return operatedBroker;
    }

    void disconnect() {
        links.values().forEach(SimClientLink::close);
    }

    /** Reads committed records, and shows them to the ledger. The answer is empty too if the partition has gone. */
    void fetch(Incarnation partition, long offset, int lastReadEpoch, Consumer<Optional<Fetched>> answer) {
        if (!cluster.has(partition)) {
            cluster.after(0, () -> answer.accept(Optional.empty()));
            return;
        }
        FetchStartPosition start = new FetchStartPosition(
                offset,
                cluster.leaderEpoch(partition.id()).orElseThrow(),
                lastReadEpoch,
                FetchStartPosition.Style.STREAM,
                Isolation.COMMITTED,
                "");
        this.<Fetched>toLeader(partition.id(), (broker, at) -> broker.fetch(partition.id(), start), reply -> {
            world.trace(() -> "a read of " + partition + " at " + offset + " -> " + reply);
            reply.ifPresent(fetched ->
                    fetched.records().forEach(record -> cluster.run().ledger().seen(partition.id(), record)));
            answer.accept(reply.filter(fetched -> cluster.has(partition)));
        });
    }

    /**
     * Repeats a batch until it has a final answer, and tells whether it was acknowledged. It gives up when the topic is
     * deleted. As the SDK does, it names the leader's epoch, so no restored partition takes a late copy.
     */
    void produce(
            List<Write> batch,
            BatchOptions options,
            Optional<TransactionalBatchInfo.Records> transaction,
            Consumer<Boolean> answer) {
        Incarnation partition = batch.getFirst().partition;
        if (!cluster.has(partition)) {
            cluster.after(0, () -> answer.accept(false));
            return;
        }
        int epoch = cluster.leaderEpoch(partition.id()).orElseThrow();
        this.<ProduceOutcome>toLeader(
                partition.id(),
                (broker, at) -> broker.produce(partition.id(), epoch, Write.encode(batch, options), transaction),
                reply -> {
                    world.trace(() -> batch + " -> " + reply);
                    switch (reply.orElse(null)) {
                        case ProduceOutcome.Acknowledged done -> {
                            cluster.run().ledger().acknowledged(batch, done.baseOffset(), done.leaderEpoch());
                            answer.accept(true);
                        }
                        case ProduceOutcome.Refused refused when !refused.code().isRetriable() -> answer.accept(false);
                        case null, default ->
                            cluster.after(world.between(20, 200), () -> {
                                // The leader would not recognize the retry, so the SDK fails the batch.
                                if (cluster.run().ledger().isRenamedSince(partition.id(), epoch)) {
                                    answer.accept(false);
                                } else {
                                    produce(batch, options, transaction, answer);
                                }
                            });
                    }
                });
    }
}
