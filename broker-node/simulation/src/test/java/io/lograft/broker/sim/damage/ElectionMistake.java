package io.lograft.broker.sim.damage;

import io.lograft.broker.sim.SimQuorum;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord.PartitionRecord;
import io.lograft.metadata.command.PartitionElectionKind;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Elections that look plausible, planted at the edges of the real code. Each must break the invariant that it names. */
enum ElectionMistake {
    NONE(null),
    /** A restarted replica that has noticed no loss keeps its place. */
    RESTARTED_REPLICA_BELIEVED(Invariant.P6),
    /** Restarted replicas report, but not where their logs end. */
    LOGS_NOT_COMPARED(Invariant.P6),
    /** An election takes the reports that suffice, and waits for no spare one. */
    NO_SPARE_REPORT(Invariant.P6),
    /** A replica that leaves the ISR stops counting at once, unless it is the last. */
    FORMER_MEMBERS_DROPPED(Invariant.P6),
    /** An election waits for its spare report for ever. */
    WAIT_NEVER_ENDS(Invariant.LOSS_STOPS_NOTHING);

    private final Invariant breaks;

    ElectionMistake(Invariant breaks) {
        this.breaks = breaks;
    }

    Invariant breaks() {
        return breaks;
    }

    void plantIn(DamagedCluster cluster) {
        SimQuorum quorum = cluster.machines().quorum();
        switch (this) {
            case NONE -> {}
            case RESTARTED_REPLICA_BELIEVED ->
                distortReports(quorum, reports -> reports.filter(lost -> lost.cause() != LostReplica.Cause.RESTART));
            case LOGS_NOT_COMPARED ->
                distortReports(
                        quorum,
                        reports -> reports.map(
                                lost -> LostReplica.withoutMissingLog(lost.partition(), lost.cause(), -1, 0)));
            case NO_SPARE_REPORT -> endWaits(cluster);
            case FORMER_MEMBERS_DROPPED -> quorum.distortPartitions(ElectionMistake::withoutEligible);
            case WAIT_NEVER_ENDS ->
                quorum.distort(command -> command instanceof MetadataCommand.ElectLeaders elect
                                && elect.election() == PartitionElectionKind.AFTER_WAIT
                        ? new MetadataCommand.NoOp()
                        : command);
        }
    }

    private static void distortReports(SimQuorum quorum, UnaryOperator<Stream<LostReplica>> change) {
        quorum.distort(command -> command instanceof MetadataCommand.UnfenceBroker unfence
                ? new MetadataCommand.UnfenceBroker(
                        unfence.broker(), change.apply(unfence.lost().stream()).toList())
                : command);
    }

    private static void endWaits(DamagedCluster cluster) {
        if (!cluster.image(DamagedCluster.EVENTS).hasLeader()) {
            cluster.machines()
                    .quorum()
                    .administer(new MetadataCommand.ElectLeaders(
                            List.of(DamagedCluster.EVENTS), PartitionElectionKind.AFTER_WAIT));
        }
        cluster.world().after(5, () -> endWaits(cluster));
    }

    private static PartitionRecord withoutEligible(PartitionRecord of) {
        return new PartitionRecord(
                of.id(),
                of.replicas(),
                of.isr(),
                List.of(),
                of.reports(),
                of.leader(),
                of.leaderEpoch(),
                of.partitionEpoch(),
                of.lastUncleanEpoch(),
                of.reassignment(),
                of.isPinned(),
                of.commitMode(),
                of.epochGap());
    }
}
