package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.fake.FakeCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A change that is made while its answer gets lost is asked for again, and is no error then. */
@Timeout(60)
class RepeatedChangeTest {
    @Test
    void topicsAreMadeAndDeletedOnceThoughTheAnswerIsLost() {
        try (FakeCluster fake = new FakeCluster(2);
                Lograft cluster = Lograft.connect(fake.bootstrap())) {
            fake.unansweredChanges.set(1);
            assertThat(cluster.admin().createTopic(NewTopic.of("orders").withPartitions(3)))
                    .satisfies(made -> assertThat(made.name()).isEqualTo("orders"))
                    .satisfies(made -> assertThat(made.partitionCount()).isEqualTo(3));
            assertThat(fake.unansweredChanges).hasValue(0);
            assertThatThrownBy(() -> cluster.admin().createTopic(NewTopic.of("orders")))
                    .hasMessageContaining("it exists");

            fake.unansweredChanges.set(1);
            cluster.admin().deleteTopic("orders");
            assertThat(cluster.admin().listTopics()).isEmpty();
            assertThatThrownBy(() -> cluster.admin().deleteTopic("orders")).hasMessageContaining("no topic 'orders'");
        }
    }

    @Test
    void aChangeThatIsNeverAnsweredIsSaidToBeUndecided() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
                Lograft cluster = Lograft.connect(new LograftOptions(
                        "127.0.0.1:" + silent.getLocalPort(), Duration.ofMillis(200), Duration.ofSeconds(30)))) {
            assertThatThrownBy(() -> cluster.admin().deleteTopic("orders"))
                    .hasMessageStartingWith("REQUEST_TIMED_OUT")
                    .hasMessageEndingWith("; if this was a change, it may have been made");
        }
    }
}
