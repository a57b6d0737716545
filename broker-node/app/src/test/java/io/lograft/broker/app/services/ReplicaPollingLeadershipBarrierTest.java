package io.lograft.broker.app.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.IsrProposalFixture;
import io.lograft.broker.api.ClusterFixture;
import io.lograft.broker.concurrent.ManualLoop;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.PartitionId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

final class ReplicaPollingLeadershipBarrierTest {
    private final ClusterFixture cluster = new ClusterFixture();
    private final ManualLoop time = new ManualLoop();
    private final CompletableFuture<Long> controllerCall = new CompletableFuture<>();

    private PartitionImage led() {
        return cluster.image().topic("orders").orElseThrow().partitions().stream()
                .filter(one -> one.isLedBy(cluster.self()))
                .findFirst()
                .orElseThrow();
    }

    private PartitionId ledId() {
        TopicImage topic = cluster.image().topic("orders").orElseThrow();
        return new PartitionId(topic.id(), led().partition());
    }

    /** Broker 2 knows the leader's epoch, and the controller answers only when the test says so. */
    private ReplicaPollingLeadershipBarrier barrier(IntFunction<CompletableFuture<Integer>> answerOfBroker3) {
        int epoch = led().leaderEpoch();
        return new ReplicaPollingLeadershipBarrier(
                () -> controllerCall,
                cluster,
                (broker, id) ->
                        broker.value() == 3 ? answerOfBroker3.apply(epoch) : CompletableFuture.completedFuture(epoch),
                time.loop());
    }

    private CompletableFuture<Void> passIfBroker3Says(IntFunction<CompletableFuture<Integer>> answer) {
        return barrier(answer).pass(ledId());
    }

    @Test
    void lookupsThatShareACallCostTheLoopOneTaskAndNoneAfterItsAnswer() {
        cluster.topic("orders", 3);
        ReplicaPollingLeadershipBarrier barrier = barrier(CompletableFuture::completedFuture);
        CompletableFuture<Void> first = barrier.pass(ledId());
        CompletableFuture<Void> second = barrier.pass(ledId());

        controllerCall.complete(7L);
        time.pass(2 * ReplicaPollingLeadershipBarrier.CONTROLLER_WAIT_MS);

        assertThat(first).isCompleted();
        assertThat(second).isCompleted();
        assertThat(time.loop().stepCount()).isEqualTo(1);
    }

    @Test
    void replicasAreAskedWhenAKnownControllerDoesNotConfirm() {
        cluster.topic("orders", 3);
        CompletableFuture<Void> stillLeads = passIfBroker3Says(CompletableFuture::completedFuture);
        CompletableFuture<Void> replaced = passIfBroker3Says(epoch -> CompletableFuture.completedFuture(epoch + 1));

        time.pass(ReplicaPollingLeadershipBarrier.CONTROLLER_WAIT_MS + 1);
        assertThat(stillLeads).isCompleted();
        assertThat(replaced).isNotDone();
    }

    @Test
    void aFailedCallToTheControllerCountsOnlyIfTheReplicasDoNotConfirm() {
        cluster.topic("orders", 3);
        CompletableFuture<Void> stillLeads = passIfBroker3Says(CompletableFuture::completedFuture);
        CompletableFuture<Void> replaced = passIfBroker3Says(epoch -> CompletableFuture.completedFuture(epoch + 1));

        controllerCall.completeExceptionally(new IOException("busy"));
        time.pass(1);

        assertThat(stillLeads).isCompleted();
        assertThat(replaced).isCompletedExceptionally();
        assertThat(passIfBroker3Says(CompletableFuture::completedFuture))
                .as("refused at once")
                .isCompleted();
    }

    @Test
    void allPossibleSuccessorsMustNameTheLeadersEpoch() {
        cluster.topic("orders", 3);
        assertThat(passIfBroker3Says(CompletableFuture::completedFuture))
                .as("with a controller")
                .isNotDone();

        cluster.controller = Optional.empty();
        assertThat(passIfBroker3Says(CompletableFuture::completedFuture)).isCompleted();
        assertThat(passIfBroker3Says(epoch -> CompletableFuture.completedFuture(epoch + 1)))
                .isNotDone();
        assertThat(passIfBroker3Says(epoch -> CompletableFuture.failedFuture(new IOException())))
                .isNotDone();

        cluster.fence(3);
        assertThat(passIfBroker3Says(epoch -> new CompletableFuture<>()))
                .as("while broker 3 is eligible")
                .isNotDone();

        List<BrokerRef> isr = led().isr().stream()
                .map(member -> cluster.image().brokers().get(member).ref())
                .toList();
        BrokerRef leader = cluster.image().brokers().get(cluster.self()).ref();
        cluster.carryOut(new MetadataCommand.AlterIsr(List.of(
                IsrProposalFixture.proposal(ledId(), leader, led().leaderEpoch(), led().partitionEpoch(), isr))));
        assertThat(passIfBroker3Says(epoch -> new CompletableFuture<>())).isCompleted();
    }
}
