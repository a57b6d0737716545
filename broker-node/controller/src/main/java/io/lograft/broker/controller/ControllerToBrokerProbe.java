package io.lograft.broker.controller;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.transport.PeerChannels;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.ControllerServiceGrpc;
import io.lograft.proto.v1.ProbeRequest;
import io.lograft.proto.v1.ProbeResponse;
import java.net.ConnectException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Probes a broker's TCP port for the controller, to find out which process, if any, is running there. Thread-safe. */
final class ControllerToBrokerProbe {
    private static final long RETRY_MS = 10;

    private final EventLoop loop;
    private final PeerChannels channels;
    private final long timeoutMs;

    /** The outcome of a probe. */
    sealed interface Result {
        /** A broker responded. */
        record Responded(ProbeResponse response) implements Result {}

        /** The host is up and says that nothing listens there: the process is gone. */
        record ConnectionRefused() implements Result {}

        /** No usable response arrived in time. */
        record NoResponse() implements Result {}

        /** Returns the response, if there is one. */
        default Optional<ProbeResponse> responseIfAny() {
            return this instanceof Responded responded ? Optional.of(responded.response()) : Optional.empty();
        }
    }

    /** Callbacks come on the loop. */
    ControllerToBrokerProbe(EventLoop loop, PeerChannels channels, long timeoutMs) {
        this.loop = loop;
        this.channels = channels;
        this.timeoutMs = timeoutMs;
    }

    /** Probes a broker, and calls back once on the loop. */
    void probe(BrokerId broker, Consumer<Result> callback) {
        loop.execute(() -> new Attempts(broker, callback).next());
    }

    /**
     * Returns true if the connection was refused, which means that the host is up but nothing listens on the port.
     * Netty uses the same exception type for timeouts and other errors, so this checks the message, which the broker's
     * main class keeps in English.
     */
    static boolean isRefusal(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectException
                    && String.valueOf(cause.getMessage()).contains("refused")) {
                return true;
            }
        }
        return false;
    }

    /** The attempts of one probe. It reconnects if the connection breaks, as happens while a process is dying. */
    private final class Attempts {
        private final BrokerId broker;
        private final Consumer<Result> callback;
        private final long deadlineMs = loop.clock().nowMs() + timeoutMs;
        private boolean isOver;

        private Attempts(BrokerId broker, Consumer<Result> callback) {
            this.broker = broker;
            this.callback = callback;
        }

        private void next() {
            Optional<ManagedChannel> channel = channels.channelTo(broker);
            long leftMs = deadlineMs - loop.clock().nowMs();
            if (channel.isEmpty() || leftMs <= 0) {
                end(new Result.NoResponse());
                return;
            }
            channel.get().resetConnectBackoff();
            ControllerServiceGrpc.newStub(channel.get())
                    .withOption(PeerChannels.ANY_BROKER, true)
                    .withDeadlineAfter(leftMs, TimeUnit.MILLISECONDS)
                    .probe(ProbeRequest.getDefaultInstance(), new StreamObserver<>() {
                        @Override
                        public void onNext(ProbeResponse response) {
                            loop.execute(() -> end(new Result.Responded(response)));
                        }

                        @Override
                        public void onError(Throwable failure) {
                            loop.execute(() -> failed(failure));
                        }

                        @Override
                        public void onCompleted() {
                            // onNext has already handled the response.
                        }
                    });
        }

        private void failed(Throwable failure) {
            if (isRefusal(failure)) {
                end(new Result.ConnectionRefused());
            } else if (Status.fromThrowable(failure).getCode() == Status.Code.UNAVAILABLE) {
                loop.schedule(RETRY_MS, this::next);
            } else {
                end(new Result.NoResponse());
            }
        }

        private void end(Result result) {
            if (!isOver) {
                isOver = true;
                callback.accept(result);
            }
        }
    }
}
