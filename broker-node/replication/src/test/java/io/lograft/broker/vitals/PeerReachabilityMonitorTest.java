package io.lograft.broker.vitals;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.transport.PeerChannels;
import io.lograft.model.BrokerId;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class PeerReachabilityMonitorTest {
    private static final BrokerId PEER = new BrokerId(2);

    private final EventLoop loop = EventLoop.withoutThread("metadata", Clock.SYSTEM, () -> {});
    private final Link link = new Link();
    private final PeerReachabilityMonitor watch = new PeerReachabilityMonitor(
            loop,
            new PeerChannels((host, port) -> link, peer -> Optional.of(InetSocketAddress.createUnresolved("peer", 1))));

    private void probe(int times) {
        for (int i = 0; i < times; i++) {
            watch.probeAll();
            loop.runBatch();
        }
    }

    @Test
    void aPeerIsUnreachableFromItsSixthLostProbeUntilItAnswers() {
        watch.watch(Set.of(PEER));
        probe(5);
        assertThat(watch.unreachable()).isEmpty();
        watch.watch(Set.of(PEER));
        probe(1);
        assertThat(watch.unreachable()).containsExactly(PEER);

        link.status = Status.OK;
        probe(1);
        assertThat(watch.unreachable()).isEmpty();
    }

    @Test
    void aPeerThatWasFencedBeginsAgain() {
        watch.watch(Set.of(PEER));
        probe(6);
        watch.watch(Set.of());
        watch.watch(Set.of(PEER));
        probe(1);
        assertThat(watch.unreachable()).isEmpty();
    }

    /** Ends each call at once. */
    private static final class Link extends ManagedChannel {
        private Status status = Status.UNAVAILABLE;

        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            return new ClientCall<>() {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    if (status.isOk()) {
                        listener.onMessage(method.parseResponse(InputStream.nullInputStream()));
                    }
                    listener.onClose(status, new Metadata());
                }

                @Override
                public void request(int count) {}

                @Override
                public void cancel(String message, Throwable cause) {}

                @Override
                public void halfClose() {}

                @Override
                public void sendMessage(Q message) {}
            };
        }

        @Override
        public String authority() {
            return "peer";
        }

        @Override
        public ManagedChannel shutdown() {
            return this;
        }

        @Override
        public ManagedChannel shutdownNow() {
            return this;
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return false;
        }
    }
}
