package io.lograft.broker.cluster;

import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.replica.runtime.ReplicaControllerPort;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.HandOverRequest;
import io.lograft.metadata.command.IsrProposal;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the replicas' ISR proposals, leadership transfer requests and reports to the controller. If a proposal is lost, its
 * replica computes and sends it again. Thread-safe.
 */
public final class IsrProposalSender implements ReplicaControllerPort {
    private static final Logger LOG = LoggerFactory.getLogger(IsrProposalSender.class);

    private final BrokerId self;
    private final BrokerSession session;

    /** Proposes in the name of this broker. */
    public IsrProposalSender(BrokerId self, BrokerSession session) {
        this.self = self;
        this.session = session;
    }

    @Override
    public void proposeIsr(PartitionId partition, ReplicaEffect.ProposeIsr proposal) {
        List<BrokerRef> members = proposal.members().stream()
                .map(member -> new BrokerRef(member.id(), member.brokerEpoch()))
                .toList();
        LOG.info(
                "{}: proposing the ISR {} (commit mode {}, leader epoch {}, partition epoch {})",
                name(partition),
                members,
                proposal.commitMode(),
                proposal.leaderEpoch(),
                proposal.partitionEpoch());
        boolean isSent = session.proposeIsr(List.of(new IsrProposal(
                partition,
                new BrokerRef(self, session.brokerEpoch()),
                proposal.leaderEpoch(),
                proposal.partitionEpoch(),
                members,
                proposal.commitMode(),
                proposal.epochGap())));
        if (!isSent) {
            LOG.info("{}: the proposal waits for a controller", name(partition));
        }
    }

    @Override
    public void requestLeadershipTransfer(PartitionId partition, ReplicaEffect.RequestLeadershipTransfer request) {
        LOG.warn(
                "{}: asking that another replica lead instead of this one in leader epoch {}: {}",
                name(partition),
                request.leaderEpoch(),
                request.reason());
        boolean isSent = session.requestLeadershipTransfer(List.of(
                new HandOverRequest(partition, new BrokerRef(self, session.brokerEpoch()), request.leaderEpoch())));
        if (!isSent) {
            LOG.info("{}: no controller can be notified now", name(partition));
        }
    }

    @Override
    public void reportMissingRecords(PartitionId partition, ReplicaEffect.ReportMissingRecords report) {
        LOG.error(
                "{}: the leader lacks committed records, and this replica keeps them: {}",
                name(partition),
                report.reason());
        session.submit(new MetadataCommand.ReportMissingRecords(
                        partition,
                        new BrokerRef(self, session.brokerEpoch()),
                        report.leaderEpoch(),
                        report.highWatermark()))
                .thenAccept(reply -> {
                    if (!reply.isOk()) {
                        LOG.warn("{}: the controller has not taken that report: {}", name(partition), reply.message());
                    }
                });
    }

    @Override
    public void replicaFailed(PartitionId partition, String reason) {
        LOG.error("{}: this replica has failed and is offline: {}", name(partition), reason);
    }

    private String name(PartitionId partition) {
        return session.image().nameOf(partition);
    }
}
