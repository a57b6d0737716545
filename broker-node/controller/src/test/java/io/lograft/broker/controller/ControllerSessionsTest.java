package io.lograft.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.ServerCallStreamObserver;
import io.lograft.broker.fuzz.FuzzedLoop;
import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.broker.transport.PeerChannels;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.proto.v1.SessionResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a controller tells a broker about the metadata that it can have been sent. */
final class ControllerSessionsTest {
    @AutoClose
    private final FuzzedLoop loop = new FuzzedLoop();

    private final FuzzedMetadata metadata = new FuzzedMetadata();
    private final FuzzedQuorum quorum = new FuzzedQuorum(metadata);
    private final BrokerRef broker =
            metadata.image().broker(FuzzedMetadata.OTHER).orElseThrow().ref();
    private final long electionIndex = metadata.image().index();
    private ControllerRuntime runtime;

    @BeforeEach
    void elect() {
        runtime = new ControllerRuntime(
                FuzzedMetadata.SELF,
                loop.loop(),
                ControllerSettings.of(
                        BrokerLivenessSettings.of(9_000, 500), new PreferredLeaderSettings(true, 5_000, 0), 20_000),
                new ControllerToBrokerProbe(loop.loop(), new PeerChannels(null, id -> Optional.empty()), 100),
                new UnreadHeartbeatBarrier(loop.loop(), Runnable::run),
                metadata::submit);
        runtime.quorumStarted(quorum);
        runtime.onImage(metadata.image());
        runtime.becameController(quorum.status().term());
        metadata.tell((before, records, now) -> runtime.onCommitted(now.index(), before, records, now));
        loop.settle();
    }

    @Test
    void aBrokerIsToldTheIndexOfTheElectionUntilItHasBeenServed() {
        change();

        assertThat(register().maxSentIndex()).isEqualTo(electionIndex);
        assertThat(register().maxSentIndex()).isEqualTo(metadata.image().index());
    }

    @Test
    void aRunningBrokerThatIsAheadGetsTheSameAnswerAtItsNextStart() {
        change();
        change();

        assertThat(resume(electionIndex + 1).maxSentIndex()).isEqualTo(electionIndex);
        assertThat(register().maxSentIndex()).isEqualTo(electionIndex);
    }

    @Test
    void aControllerThatHasASuccessorPassesOnNothing() {
        Broker connected = register();
        connected.received.clear();

        quorum.beginNextTerm();
        change();

        assertThat(connected.received).isEmpty();
        assertThat(resume(electionIndex).received).isEmpty();
    }

    private void change() {
        assertThat(metadata.submit(new MetadataCommand.AllocateProducerIds(broker, 1)))
                .isCompletedWithValueMatching(reply -> reply.isOk());
        loop.settle();
    }

    private Broker register() {
        Broker stream = new Broker();
        loop.loop().execute(() -> runtime.sessions().openNew(new SessionStreamToBroker(stream), broker));
        loop.settle();
        return stream;
    }

    private Broker resume(long knownIndex) {
        Broker stream = new Broker();
        loop.loop()
                .execute(() ->
                        runtime.sessions().openAgain(new SessionStreamToBroker(stream), broker, true, knownIndex));
        loop.settle();
        return stream;
    }

    private static final class Broker extends ServerCallStreamObserver<SessionResponse> {
        final List<SessionResponse> received = new ArrayList<>();

        long maxSentIndex() {
            return received.getFirst().getRegistered().getMaxSentIndex();
        }

        @Override
        public void onNext(SessionResponse response) {
            received.add(response);
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}

        @Override
        public void setOnCancelHandler(Runnable handler) {}

        @Override
        public void setOnReadyHandler(Runnable handler) {}

        @Override
        public void setCompression(String compression) {}

        @Override
        public void setMessageCompression(boolean isEnabled) {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void request(int count) {}
    }
}
