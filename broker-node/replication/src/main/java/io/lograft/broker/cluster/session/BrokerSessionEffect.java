package io.lograft.broker.cluster.session;

import io.lograft.metadata.command.LostReplica;
import io.lograft.model.ErrorCode;
import io.lograft.model.FailedResult;
import io.lograft.model.Failure;
import java.util.List;

/** An output of {@link BrokerSessionCore}, the state machine of a broker's session with the controller. */
public sealed interface BrokerSessionEffect {
    /** An effect on the stream to the controller. */
    sealed interface OnStream extends BrokerSessionEffect {}

    /** A notification for the rest of the broker. */
    sealed interface ToBroker extends BrokerSessionEffect {}

    /** Ask the voters for the controller. */
    record Seek(long round) implements BrokerSessionEffect {}

    /** Deliver the event later. */
    record Schedule(long delayMs, BrokerSessionEvent event) implements BrokerSessionEffect {}

    /** Submit these reports ahead of the request to be unfenced, and deliver the outcome as an event. */
    record ReportLogs(long brokerEpoch, List<LostReplica> lost) implements BrokerSessionEffect {}

    /** Take a new random process id, so that the next registration is a new one. */
    record ChangeIncarnation() implements BrokerSessionEffect {}

    /**
     * Open a stream and register.
     *
     * @param brokerEpoch the registration to resume, 0 for none
     */
    record Register(BrokerSessionEvent.ControllerFound controller, long brokerEpoch, boolean hasDirectories)
            implements OnStream {}

    /** Send a heartbeat, unless the stream is full. */
    record SendHeartbeat() implements OnStream {}

    /** Request to be unfenced. */
    record SendUnfence(List<LostReplica> lost) implements OnStream {}

    /** Ask that other brokers take over all leaderships. */
    record SendDrain() implements OnStream {}

    /** Cancel the stream. */
    record Cancel(String reason) implements OnStream {}

    /** The broker is registered. */
    record Connected(long brokerEpoch, boolean isResumed) implements ToBroker {}

    /** The broker is without a controller. */
    record Disconnected() implements ToBroker {}

    /** The broker must stop. */
    record Refused(Failure failure) implements ToBroker, FailedResult {
        public Refused(ErrorCode code, String message) {
            this(new Failure(code, message));
        }
    }

    /** The broker leads nothing that another could lead. */
    record Drained() implements ToBroker {}
}
