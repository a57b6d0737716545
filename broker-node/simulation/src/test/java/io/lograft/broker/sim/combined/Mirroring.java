package io.lograft.broker.sim.combined;

import io.grpc.BindableService;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.metadata.command.FollowedAccess;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.proto.v1.EndMirrorRequest;
import io.lograft.proto.v1.EndMirrorResponse;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;

/**
 * An operator who mirrors a {@link MirrorSource} into each cluster of a run. The operator tries to promote the mirror while
 * the faults last, and its broker is often killed meanwhile. In some runs the source dies, and the operator fails over.
 */
final class Mirroring implements CombinedPart {
    static final String MIRROR = "remote";

    /** A command whose broker has not answered this long after its timeout is taken for lost. */
    private static final long PATIENCE_MS = 3_000;

    private final CombinedRun run;
    private final SimWorld world;
    private final IdentityHashMap<SimProcess, MirrorHost> hosts = new IdentityHashMap<>();
    private final MirroredInput removal;
    private CombinedCluster cluster;
    private MirrorSource source;
    private MirrorChecker checker;
    private MirrorOwnershipDraws ownership;
    private Optional<EndMirrorResponse> ending;
    private long sourceDiesAtMs;
    private int commandCount;
    private String lastFailure = "";

    Mirroring(CombinedRun run) {
        this.run = run;
        this.world = run.world();
        this.removal = run.mistake()
                .neededInput()
                .orElse(List.of(MirroredInput.values()).get(world.between(0, MirroredInput.values().length - 1)));
    }

    MirroredInput removal() {
        return removal;
    }

    @Override
    public List<BindableService> wire(CombinedBroker broker) {
        hosts.keySet().removeIf(process -> !process.isAlive());
        hosts.put(broker.process(), new MirrorHost(this, run, broker));
        return List.of();
    }

    SourceClusterClient connect(SimProcess process) {
        return new MirrorConnection(cluster, source, process);
    }

    /** Empty while the broker is down. */
    Optional<MirrorHost> host(int broker) {
        return Optional.ofNullable(cluster.sim().process(broker)).map(hosts::get);
    }

    @Override
    public void begin(CombinedCluster in) {
        cluster = in;
        source = new MirrorSource(in, removal);
        checker = new MirrorChecker(in, source);
        ownership = new MirrorOwnershipDraws(in, source);
        ending = Optional.empty();
        sourceDiesAtMs = world.chance(0.5) || run.mistake().neededInput().isPresent()
                ? world.nowMs() + world.between(2_000, 12_000)
                : Long.MAX_VALUE;
        source.begin();
        create();
    }

    private void create() {
        Mirror mirror = new Mirror(
                MIRROR,
                new Mirror.Source("source:9092", "", MirrorSource.CLUSTER_ID, ""),
                new Mirror.Selection(List.of("remote-.*"), List.of(), List.of()),
                0,
                removal == MirroredInput.EXPIRED,
                Mirror.State.RUNNING);
        if (cluster.administer(new MetadataCommand.AlterMirror(new MirrorChange.Define(mirror)))
                && cluster.administer(new MetadataCommand.AlterMirror(
                        new MirrorChange.FollowAccess(mirror, FollowedAccess.Scope.ACLS)))) {
            ownership.begin();
            checker.watch();
            cluster.after(world.between(1_500, 6_000), this::command);
        } else {
            cluster.after(200, this::create);
        }
    }

    private void command() {
        if (world.nowMs() >= sourceDiesAtMs) {
            source.die();
        }
        int number = ++commandCount;
        int broker = world.between(1, cluster.sim().size());
        int timeoutMs = cluster.isHealed() ? 20_000 : world.between(500, 6_000);
        boolean isFailover = source.isGone();
        if (host(broker).isEmpty() || (!isFailover && sourceDiesAtMs != Long.MAX_VALUE && world.chance(0.7))) {
            cluster.after(500, this::command);
            return;
        }
        EndMirrorRequest request = EndMirrorRequest.newBuilder()
                .setName(MIRROR)
                .setFailover(isFailover)
                .setTimeoutMs(timeoutMs)
                .build();
        world.trace(() -> (isFailover ? "FAILOVER" : "PROMOTE") + " at broker " + broker);
        MirrorHost host = host(broker).orElseThrow();
        cluster.sim().process(broker).serve(() -> send(number, host, request));
        if (!cluster.isHealed() && world.chance(0.3)) {
            cluster.after(world.between(0, isFailover ? 400 : 3_500), () -> interrupt(number, broker));
        }
        cluster.after(timeoutMs + PATIENCE_MS, () -> failed(number, "no answer"));
    }

    private void send(int number, MirrorHost host, EndMirrorRequest request) {
        try {
            host.runtime()
                    .changeOver(request)
                    .whenComplete((response, failure) -> cluster.after(0, () -> {
                        if (failure != null) {
                            failed(number, MirrorFailures.of(failure).getMessage());
                        } else if (number == commandCount) {
                            commandCount++;
                            ending = Optional.of(response);
                        }
                    }));
        } catch (RequestFailedException refused) {
            failed(number, refused.getMessage());
        }
    }

    private void interrupt(int number, int broker) {
        if (number == commandCount && !cluster.isHealed() && host(broker).isPresent()) {
            run.tally().count(Tally.Event.CHANGE_OVER_INTERRUPTED);
            cluster.kill(broker);
            failed(number, "the broker was killed");
        }
    }

    private void failed(int number, String why) {
        if (number == commandCount) {
            world.trace(() -> "THE CHANGE-OVER FAILED: " + why);
            commandCount++;
            lastFailure = why;
            // At times the operator goes away, and the cluster has to clean up by itself.
            boolean waits = world.chance(0.5);
            cluster.after(world.between(0, 1_000), waits ? this::commandOnceUndone : this::command);
        }
    }

    private void commandOnceUndone() {
        if (checker.isUndone() || source.isGone()) {
            command();
        } else {
            cluster.after(200, this::commandOnceUndone);
        }
    }

    @Override
    public Optional<SimulationFailure> unrest() {
        return ending.isPresent()
                ? checker.audit(ending.get()).or(ownership::audit)
                : Optional.of(Invariant.CHANGE_OVER_ENDS.broken("the last command failed with: " + lastFailure
                        + ", and " + cluster.image().mirrors().progress(MIRROR) + " is stored"));
    }
}
