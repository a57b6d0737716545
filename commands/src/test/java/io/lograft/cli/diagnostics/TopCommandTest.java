package io.lograft.cli.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.text.JsonTrees;
import io.lograft.cli.CoreCommandLine;
import io.lograft.client.fake.FakeCluster;
import io.lograft.client.fake.FakeGroupAdmin;
import io.lograft.model.TopicPartition;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TopCommandTest {
    @Test
    void eachRefreshAsksAgainUntilTheReaderHasGone() {
        FakeGroupAdmin groups = new FakeGroupAdmin();
        try (FakeCluster cluster = groups.cluster(1)) {
            cluster.createTopic("orders", 1);
            groups.group("billing", "consumer", 1);
            groups.committed("billing", new TopicPartition("orders", 0), 0);
            List<String> screens = new ArrayList<>();
            OutputStream readerOfTwo = new OutputStream() {
                private final ByteArrayOutputStream line = new ByteArrayOutputStream();

                @Override
                public void write(int b) throws IOException {
                    if (b != '\n') {
                        line.write(b);
                        return;
                    }
                    screens.add(line.toString(StandardCharsets.UTF_8));
                    line.reset();
                    if (screens.size() > 1) {
                        throw new IOException("Broken pipe");
                    }
                    groups.member("billing", "m-1", new TopicPartition("orders", 0));
                }
            };
            ByteArrayOutputStream err = new ByteArrayOutputStream();

            int status = CoreCommandLine.run(
                    new String[] {"cluster", "top", "-o", "json"},
                    Map.of("LOGRAFT_BOOTSTRAP", cluster.bootstrap()),
                    readerOfTwo,
                    new PrintStream(err, true, StandardCharsets.UTF_8));

            assertThat(status).as(err.toString(StandardCharsets.UTF_8)).isZero();
            assertThat(screens.stream().limit(2).map(TopCommandTest::memberCount))
                    .containsExactly(0, 1);
        }
    }

    private static int memberCount(String screen) {
        return JsonTrees.intOf(JsonTrees.parse(screen).get("groups").get(0).get("memberCount"));
    }
}
