package io.lograft.broker.cluster.session;

import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.FailedResult;
import io.lograft.model.Failure;
import java.util.List;

/** An input of {@link BrokerSessionCore}, the state machine of a broker's session with the controller. */
public sealed interface BrokerSessionEvent {
    /** It is time for this round of the search; the first is 0. */
    record SeekDue(long round) implements BrokerSessionEvent {}

    /** A round of the search has found the controller. */
    record ControllerFound(BrokerId broker, String host, int port) implements BrokerSessionEvent {}

    /** A round of the search has found none so far. */
    record SeekFailed(long round) implements BrokerSessionEvent {}

    /** A message of any kind came down the stream. */
    record Received() implements BrokerSessionEvent {}

    /** The controller accepted the registration. */
    record Registered(long brokerEpoch, boolean isResumed) implements BrokerSessionEvent {}

    /** The broker has newer metadata. */
    record ImageChanged(ClusterImage image) implements BrokerSessionEvent {}

    /** The stream has ended, or delivered an invalid message. */
    record StreamFailed(Failure failure) implements BrokerSessionEvent, FailedResult {
        public StreamFailed(ErrorCode code, String message) {
            this(new Failure(code, message));
        }
    }

    /** The heartbeat interval has passed. */
    record HeartbeatDue() implements BrokerSessionEvent {}

    /** The broker is ready to be unfenced under this epoch, but these replicas may lack records. */
    record UnfenceWanted(long brokerEpoch, List<LostReplica> lost) implements BrokerSessionEvent {}

    /** The metadata has the reports of a {@link BrokerSessionEffect.ReportLogs}. */
    record LogsReported(long brokerEpoch, List<LostReplica> lost) implements BrokerSessionEvent {}

    /** The controller keeps the broker fenced for now. */
    record UnfenceRefused(long retryAfterMs) implements BrokerSessionEvent {}

    /** The backoff after {@link UnfenceRefused} has elapsed. */
    record UnfenceDue() implements BrokerSessionEvent {}

    /** The broker has lost a replica since it registered. */
    record RegistrationOutdated(String reason) implements BrokerSessionEvent {}

    /** The broker is about to stop. */
    record DrainWanted() implements BrokerSessionEvent {}

    /** The stop has waited long enough for other replicas to come in sync. */
    record DrainOverdue() implements BrokerSessionEvent {}

    /** The broker stops. */
    record Closed() implements BrokerSessionEvent {}
}
