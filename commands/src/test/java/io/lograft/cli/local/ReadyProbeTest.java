package io.lograft.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.lograft.broker.http.StartupWaitReason;
import io.lograft.testing.FreePorts;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class ReadyProbeTest {
    /** Linux has the whole network 127.0.0.0/8 on this machine: a listener there is not at 127.0.0.1. */
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "other systems have no address 127.0.0.2")
    void asksWhereTheBrokerListens() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.2"), 0), 1);
        int[] status = {503};
        server.createContext("/readyz", exchange -> {
            exchange.sendResponseHeaders(status[0], -1);
            exchange.close();
        });
        server.start();
        try {
            assertThat(ReadyProbe.isReady(server.getAddress())).isFalse();
            status[0] = 200;
            assertThat(ReadyProbe.isReady(server.getAddress())).isTrue();
            assertThat(ReadyProbe.isTaken(server.getAddress())).isTrue();
        } finally {
            server.stop(0);
        }
        assertThat(ReadyProbe.isReady(server.getAddress())).isFalse();
        assertThat(ReadyProbe.isTaken(server.getAddress())).isFalse();
    }

    @Test
    void saysWhyABrokerIsNotReady() throws IOException {
        HttpServer server = HttpServer.create(ReadyProbe.loopback(FreePorts.one()), 1);
        byte[] reason = "fenced by the controller\n".getBytes(StandardCharsets.UTF_8);
        server.createContext("/readyz", exchange -> {
            exchange.getResponseHeaders().add(StartupWaitReason.HEADER, "ALL_VOTERS,NEWER");
            exchange.sendResponseHeaders(503, reason.length);
            exchange.getResponseBody().write(reason);
            exchange.close();
        });
        server.start();
        try {
            assertThat(ReadyProbe.state(server.getAddress()).text()).isEqualTo("fenced by the controller");
            assertThat(ReadyProbe.state(server.getAddress()).waits()).containsExactly(StartupWaitReason.ALL_VOTERS);
        } finally {
            server.stop(0);
        }
        assertThat(ReadyProbe.state(server.getAddress()).text()).isEqualTo("its HTTP port does not answer");
    }

    /** The system gives a connection any port of its range, that which it is to reach among them. */
    @Test
    @Tag("slow")
    void aConnectionWithItselfIsNoneAndLeavesThePortFree() throws IOException {
        for (int attempt = 1; attempt <= 5; attempt++) {
            InetSocketAddress address =
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), portOfTheSystemsChoice());
            for (int i = 0; i < 60_000; i++) {
                assertThat(ReadyProbe.isTaken(address)).isFalse();
            }
            try (ServerSocket broker = new ServerSocket()) {
                broker.bind(address);
                assertThat(ReadyProbe.isTaken(address)).isTrue();
                return;
            } catch (BindException taken) {
                // The system has given the port to a connection of another program meanwhile.
            }
        }
        throw new AssertionError("each of the ports was taken by another program");
    }

    /** One that a connection had, as the system keeps other ports for those who listen. */
    private static int portOfTheSystemsChoice() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket client = new Socket(server.getInetAddress(), server.getLocalPort())) {
            // The end that closes first keeps the ports for a while.
            server.accept().close();
            assertThat(client.getInputStream().read()).isEqualTo(-1);
            return client.getLocalPort();
        }
    }
}
