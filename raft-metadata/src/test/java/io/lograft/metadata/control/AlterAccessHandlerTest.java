package io.lograft.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.BlockedUser;
import io.lograft.access.Operation;
import io.lograft.access.Scram;
import io.lograft.access.StoredPassword;
import io.lograft.metadata.access.AccessEntryValidator;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.LogEntryDecider;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AlterAccessHandlerTest {
    private static final AccessEntry BLOCK = new BlockedUser("bob");

    private ClusterImage image = MetadataWorld.withBrokers(1).image();

    @Test
    void aCommandThatIsRepeatedChangesNothing() {
        assertThat(alter(List.of(BLOCK, BLOCK), List.of()).records()).hasSize(1);
        assertThat(alter(List.of(BLOCK), List.of(BLOCK)).records()).isEmpty();
        assertThat(alter(List.of(), List.of(BLOCK, BLOCK)).records()).hasSize(1);
        assertThat(alter(List.of(), List.of(BLOCK)).reply().isOk()).isTrue();
        assertThat(image.access()).isEmpty();
    }

    @Test
    void aPasswordWithoutKeysRefusesTheWholeCommand() {
        assertThat(alter(List.of(BLOCK, new StoredPassword("alice", Scram.SHA_256, 4_096, "", "", "")), List.of())
                        .reply()
                        .error())
                .isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(image.access()).isEmpty();
    }

    @Test
    void anAclOnASubjectWaitsUntilEveryBrokerCanReadIt() {
        List<AccessEntry> rule = List.of(AccessRule.allow("alice", Operation.WRITE, "subject:orders-*"));
        image = image.apply(image.index() + 1, List.of(new MetadataRecord.ClusterRecord("cluster", 5, false, false)));
        assertThat(alter(rule, List.of()).reply().error()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);

        image = image.apply(image.index() + 1, List.of(new MetadataRecord.ClusterRecord("cluster", 6, false, false)));
        assertThat(alter(rule, List.of()).records()).hasSize(1);
    }

    @Test
    void entriesAreLimited() {
        alter(
                IntStream.range(0, AccessEntryValidator.ENTRIES_MAX)
                        .<AccessEntry>mapToObj(number -> new BlockedUser("u" + number))
                        .toList(),
                List.of());
        assertThat(alter(List.of(BLOCK), List.of()).reply().message()).contains("at most 50000");
    }

    private MetadataCommandResult alter(List<AccessEntry> put, List<AccessEntry> remove) {
        MetadataCommandResult decision =
                LogEntryDecider.decide(image, image.index() + 1, new MetadataCommand.AlterAccess(put, remove));
        image = image.apply(image.index() + 1, decision.records());
        return decision;
    }
}
