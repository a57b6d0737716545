package io.lograft.broker.controller;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.lograft.broker.transport.GrpcTransport;
import io.lograft.metadata.ratis.QuorumConfig;
import io.lograft.metadata.ratis.QuorumDirectory;
import io.lograft.metadata.ratis.QuorumFormation;
import io.lograft.metadata.ratis.Voter;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.ControllerServiceGrpc;
import io.lograft.proto.v1.DescribeVoterRequest;
import io.lograft.proto.v1.DescribeVoterResponse;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the configured voters until {@link QuorumFormation} can decide whether this broker forms a new metadata quorum
 * with them. Blocks its thread.
 */
final class QuorumFormationPoller {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumFormationPoller.class);
    private static final long PAUSE_MS = 50;
    /** Long, since a voter that has just begun on a busy machine takes seconds for its first answer. */
    private static final long TIMEOUT_MS = 3_000;

    private final QuorumConfig config;
    private final QuorumDirectory directory;
    private final GrpcTransport transport;
    private final BooleanSupplier isOver;
    private final Consumer<String> waiting;
    private final Map<BrokerId, ManagedChannel> channels = new HashMap<>();

    /**
     * Creates an idle poller.
     *
     * @param isOver returns true once the broker is closing
     * @param waiting receives the reason for waiting, whenever it changes
     */
    QuorumFormationPoller(
            QuorumConfig config,
            QuorumDirectory directory,
            GrpcTransport transport,
            BooleanSupplier isOver,
            Consumer<String> waiting) {
        this.config = config;
        this.directory = directory;
        this.transport = transport;
        this.isOver = isOver;
        this.waiting = waiting;
    }

    /** Returns the outcome, which is {@code Waiting} only where the broker is stopping. */
    QuorumFormation.Outcome run() {
        try {
            return pollUntilDecided();
        } finally {
            channels.values().forEach(ManagedChannel::shutdownNow);
        }
    }

    private QuorumFormation.Outcome pollUntilDecided() {
        Voter self = new Voter(config.self(), directory.directoryId());
        Map<BrokerId, QuorumFormation.Report> reports = new HashMap<>();
        String lastReason = "";
        while (true) {
            QuorumFormation.Outcome outcome = QuorumFormation.decide(self, config.voters(), reports);
            if (!(outcome instanceof QuorumFormation.Outcome.Waiting missing) || isOver.getAsBoolean()) {
                return outcome;
            }
            if (!missing.reason().equals(lastReason)) {
                lastReason = missing.reason();
                LOG.info("{}", lastReason);
                this.waiting.accept(lastReason);
            }
            config.voters().stream()
                    .filter(other -> !other.broker().equals(config.self().broker()))
                    .forEach(other -> query(other).ifPresent(report -> reports.put(other.broker(), report)));
            pause();
        }
    }

    private Optional<QuorumFormation.Report> query(VoterAddress other) {
        ManagedChannel channel =
                channels.computeIfAbsent(other.broker(), id -> transport.channel(other.host(), other.grpcPort()));
        // The voter may have come up since it refused the last connection.
        channel.resetConnectBackoff();
        try {
            return describeVoter(channel)
                    .filter(response -> !response.getSelf().isEmpty())
                    .map(response -> new QuorumFormation.Report(
                            Voter.parse(response.getSelf()),
                            VoterSetCodec.voters(response.getFormationList()),
                            VoterSetCodec.voters(response.getVotersList())));
        } catch (IllegalArgumentException malformed) {
            LOG.warn("voter {} is asked again, because its response is invalid: {}", other, malformed.getMessage());
            return Optional.empty();
        }
    }

    /** Returns empty if the voter does not answer in time. */
    static Optional<DescribeVoterResponse> describeVoter(ManagedChannel channel) {
        try {
            return Optional.of(ControllerServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .describeVoter(DescribeVoterRequest.getDefaultInstance()));
        } catch (StatusRuntimeException notUp) {
            return Optional.empty();
        }
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
