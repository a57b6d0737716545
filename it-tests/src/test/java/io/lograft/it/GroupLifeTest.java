package io.lograft.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Consumer;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The commands about groups, as a person types them, against a real coordinator. */
@Tag("groups")
@Tag("quick")
class GroupLifeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @RegisterExtension
    final SharedCluster shared = new SharedCluster(1);

    @Test
    void aGroupIsReadDescribedSetBackAndDeleted() throws Exception {
        try (Lograft cluster = Lograft.connect(shared.bootstrap())) {
            cluster.admin().createTopic(NewTopic.of("orders").withPartitions(2));
            assertThat(run("one\ntwo\nthree\n", "produce", "orders").status()).isZero();

            assertThat(run("", "consume", "orders", "--group", "lifelong", "--from-beginning", "--max-messages", "3")
                            .orFail()
                            .lines())
                    .containsExactlyInAnyOrder("one", "two", "three");
            assertThat(run("", "group", "list").orFail()).contains("lifelong");
            assertThat(run("", "group", "describe", "lifelong", "--output", "json")
                            .orFail())
                    .contains("\"state\":\"Empty\"")
                    .contains("\"lag\":0");

            String dry = run("", "group", "reset-offsets", "lifelong", "--to-earliest", "--dry-run")
                    .orFail();
            assertThat(dry).contains("nothing was changed");
            assertThat(committed(cluster)).isEqualTo(3);
            run("", "group", "reset-offsets", "lifelong", "--to-earliest").orFail();
            assertThat(committed(cluster)).isZero();

            try (Consumer member = cluster.consumer("lifelong").subscribe("orders")) {
                member.poll(TIMEOUT);
                assertThat(run("", "group", "describe", "lifelong").orFail())
                        .contains("Stable")
                        .contains("OWNED-SINCE");
                Shell.Result refused = run("", "group", "reset-offsets", "lifelong", "--to-latest");
                assertThat(refused.status()).isEqualTo(1);
                assertThat(refused.err()).startsWith("error: GROUP_NOT_EMPTY: ");
            }

            run("", "group", "delete", "lifelong").orFail();
            assertThat(run("", "group", "list").orFail()).doesNotContain("lifelong");
            Shell.Result gone = run("", "group", "describe", "lifelong");
            assertThat(gone.status()).isEqualTo(1);
            assertThat(gone.err()).startsWith("error: UNKNOWN_GROUP: ");
        }
    }

    private static long committed(Lograft cluster) {
        return cluster.admin().groups().committed("lifelong").values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    private Shell.Result run(String input, String... arguments) throws Exception {
        return Shell.lograft(shared.bootstrap(), input, arguments);
    }
}
