package io.lograft.broker.app.listeners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ReservedPortTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    void itRefusesConnectionsAndIsFreeForItsListenerAfterwards() throws IOException {
        int number;
        try (ReservedPort port = ReservedPort.at(new InetSocketAddress(LOOPBACK, 0))) {
            number = port.address().getPort();
            assertThatThrownBy(() -> new Socket(LOOPBACK, number).close()).isInstanceOf(ConnectException.class);
        }
        try (ServerSocket listener = new ServerSocket(number, 1, LOOPBACK)) {
            assertThat(listener.getLocalPort()).isEqualTo(number);
        }
    }

    @Test
    void aPortThatStaysInUseForAMomentIsHandedOverAllTheSame() throws IOException {
        AtomicInteger attempts = new AtomicInteger();
        try (ReservedPort port = ReservedPort.at(new InetSocketAddress(LOOPBACK, 0));
                ServerSocket listener = port.openListener(address -> {
                    if (attempts.incrementAndGet() < 3) {
                        throw new BindException("Address already in use");
                    }
                    return new ServerSocket(address.getPort(), 1, LOOPBACK);
                })) {
            assertThat(listener.getLocalPort()).isEqualTo(port.address().getPort());
        }
    }

    @Test
    void aPortAtWhichAnotherProgramListensIsRefusedAtOnce() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, LOOPBACK)) {
            assertThatThrownBy(() -> ReservedPort.at(new InetSocketAddress(LOOPBACK, other.getLocalPort())))
                    .isInstanceOf(BindException.class);
        }
    }
}
