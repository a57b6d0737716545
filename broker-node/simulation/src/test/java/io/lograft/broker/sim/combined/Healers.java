package io.lograft.broker.sim.combined;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.grpc.BindableService;
import io.lograft.broker.balance.BalanceEffect;
import io.lograft.broker.balance.BalanceSettings;
import io.lograft.broker.balance.BrokerLoadReport;
import io.lograft.broker.balance.runtime.BalancerPort;
import io.lograft.broker.balance.runtime.BalancerRuntime;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The product's healing at each controller. It is so impatient that it moves the replicas of most brokers that crash. */
final class Healers implements CombinedPart {
    private static final long DISK_BYTES = 1L << 40;

    private final CombinedRun run;
    private final BalanceSettings settings;
    private CombinedCluster cluster;

    Healers(CombinedRun run) {
        this.run = run;
        this.settings =
                new BalanceSettings(BalanceSettings.Mode.HEAL, run.world().between(1_000, 2_000), 80, 50_000_000);
    }

    @Override
    public List<BindableService> wire(CombinedBroker broker) {
        SimProcess process = broker.process();
        new BalancerRuntime(process.threads().loop("balancer", process.member().clocks()), new HealerPort(process))
                .start();
        return List.of();
    }

    @Override
    public void begin(CombinedCluster in) {
        cluster = in;
    }

    @Override
    public Optional<SimulationFailure> unrest() {
        return cluster.sim().partitions().stream()
                .filter(id -> cluster.image()
                        .hostedPartition(id)
                        .flatMap(PartitionImage::reassignment)
                        .isPresent())
                .findFirst()
                .map(id -> Invariant.NOTHING_HANGS.broken(
                        "the move of " + cluster.image().nameOf(id) + " does not end"));
    }

    /** The simulated quorum has fixed voters, and each broker has one disk, with room to spare. */
    private final class HealerPort implements BalancerPort {
        private final SimProcess process;

        HealerPort(SimProcess process) {
            this.process = process;
        }

        @Override
        public Optional<View> view() {
            return Optional.ofNullable(cluster)
                    .flatMap(begun -> begun.sim().quorum().controller())
                    .filter(process::equals)
                    .map(self -> new View(
                            cluster.image(),
                            List.copyOf(cluster.image().brokers().keySet())));
        }

        @Override
        public BalanceSettings settings(ClusterImage image) {
            return settings;
        }

        @Override
        public CompletableFuture<BrokerLoadReport> report(BrokerId broker) {
            List<BrokerLoadReport.Disk> disks =
                    cluster.image().broker(broker).orElseThrow().directories().usable().stream()
                            .map(id -> new BrokerLoadReport.Disk(id, DISK_BYTES, DISK_BYTES, Map.of()))
                            .toList();
            return completedFuture(new BrokerLoadReport(disks, Map.of(), false));
        }

        @Override
        public CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
            Optional<MetadataCommandReply> reply = cluster.sim().quorum().administer(command);
            if (command instanceof MetadataCommand.MoveReplicas
                    && reply.filter(MetadataCommandReply::isOk).isPresent()) {
                run.tally().count(Tally.Event.REPLICAS_HEALED);
            }
            return completedFuture(
                    reply.orElse(MetadataCommandReply.refused(ErrorCode.NOT_CONTROLLER, "there is no controller")));
        }

        @Override
        public CompletableFuture<?> moveToDisk(BalanceEffect.MoveToDisk move) {
            return refused();
        }

        @Override
        public CompletableFuture<?> addVoter(BrokerId broker) {
            return refused();
        }

        @Override
        public CompletableFuture<?> removeVoter(BrokerId broker) {
            return refused();
        }

        @Override
        public CompletableFuture<?> moveVote(BrokerId from, BrokerId to) {
            return refused();
        }

        private CompletableFuture<?> refused() {
            return CompletableFuture.failedFuture(
                    new UnsupportedOperationException("the disks and the voters are fixed"));
        }
    }
}
