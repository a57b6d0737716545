package io.lograft.client.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HandshakeTimeoutTest {
    private final EmbeddedChannel connection = new EmbeddedChannel(new HandshakeTimeout());

    @Test
    void aSilentPeerFailsTheConnection() {
        passTheTimeout();

        assertThat(connection.isOpen()).isFalse();
        assertThatThrownBy(connection::checkException)
                .hasMessageContaining("accepted the connection, but sent nothing");
    }

    @Test
    void aPeerThatHasAnsweredMayBeSilent() {
        connection.writeInbound("settings");

        passTheTimeout();

        assertThat(connection.isOpen()).isTrue();
        assertThat(connection.inboundMessages()).containsExactly("settings");
    }

    private void passTheTimeout() {
        connection.advanceTimeBy(HandshakeTimeout.SECONDS, TimeUnit.SECONDS);
        connection.runPendingTasks();
    }
}
