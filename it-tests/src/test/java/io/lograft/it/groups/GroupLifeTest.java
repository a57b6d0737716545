package io.lograft.it.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Consumer;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.SharedCluster;
import io.lograft.it.fixtures.Shell;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The commands about groups, as a person types them, against a real coordinator. */
@Tag("groups")
@Timeout(180)
class GroupLifeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @RegisterExtension
    final SharedCluster shared = new SharedCluster(1);

    private Operator operator;
    private Lograft cluster;

    @BeforeEach
    void writeThreeRecords() {
        operator = new Operator(shared.brokers());
        cluster = Lograft.connect(shared.bootstrap());
        cluster.admin().createTopic(NewTopic.of("orders").withPartitions(2));
        operator.pipes("one\ntwo\nthree\n", "produce orders");
    }

    @AfterEach
    void disconnect() {
        Optional.ofNullable(cluster).ifPresent(Lograft::close);
    }

    @Test
    void aGroupThatHasReadAllIsListedAndHasNoLag() {
        readAllAs("life-listed");

        assertThat(operator.runs("group list")).contains("life-listed");
        assertThat(operator.runs("group describe life-listed --output json"))
                .contains("\"state\":\"Empty\"", "\"lag\":0");
    }

    @Test
    void aResetMovesTheOffsetsUnlessItIsADryRun() {
        readAllAs("life-reset");

        assertThat(operator.runs("group reset-offsets life-reset --to-earliest --dry-run"))
                .contains("nothing was changed");
        assertThat(committed("life-reset")).isEqualTo(3);
        operator.runs("group reset-offsets life-reset --to-earliest");
        assertThat(committed("life-reset")).isZero();
    }

    @Test
    void aGroupWithAMemberIsStableAndRefusesAReset() {
        operator.runs("group reset-offsets life-busy --topic orders --to-earliest");

        try (Consumer member = cluster.consumer("life-busy").subscribe("orders")) {
            member.poll(TIMEOUT);
            assertThat(operator.runs("group describe life-busy")).contains("Stable", "OWNED-SINCE");
            Shell.Result refused = operator.tries("group reset-offsets life-busy --to-latest");
            assertThat(refused.status()).isEqualTo(1);
            assertThat(refused.err()).startsWith("error: GROUP_NOT_EMPTY: ");
        }
    }

    @Test
    void aDeletedGroupIsUnknown() {
        readAllAs("life-deleted");

        operator.runs("group delete life-deleted");

        assertThat(operator.runs("group list")).doesNotContain("life-deleted");
        Shell.Result gone = operator.tries("group describe life-deleted");
        assertThat(gone.status()).isEqualTo(1);
        assertThat(gone.err()).startsWith("error: UNKNOWN_GROUP: ");
    }

    private void readAllAs(String group) {
        assertThat(operator.runs("consume orders --from-beginning --max-messages 3 --group", group)
                        .lines())
                .containsExactlyInAnyOrder("one", "two", "three");
    }

    private long committed(String group) {
        return cluster.admin().groups().committed(group).values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }
}
