package io.lograft.cli.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.group.GroupHeartbeatSizeValidator;
import io.lograft.broker.group.GroupMemberIdentity;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IcebergTableStatusTest {
    @Test
    void aNoteComesBackAndOtherMetadataIsNone() {
        IcebergTableStatus note = new IcebergTableStatus(
                "lake.größe", IcebergTableStatus.State.WAITING, "\"why\"", "3 rows", 7, 1, Optional.of(Instant.EPOCH));

        assertThat(IcebergTableStatus.decode(note.encoded())).contains(note);
        assertThat(Stream.of("", "{", "[]", "{\"table\":1}", note.encoded().replace("waiting", "later")))
                .allMatch(text -> IcebergTableStatus.decode(text).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(chars = {'\1', '"', '€', 0x2028})
    void anyNoteFitsIntoTheMetadataOfAnOffset(char letter) {
        String worst = String.valueOf(letter).repeat(5_000);

        assertThat(new IcebergTableStatus(worst, IcebergTableStatus.State.STOPPED, worst, worst, 0, 0, Optional.empty())
                        .encoded()
                        .getBytes(UTF_8))
                .hasSizeLessThanOrEqualTo(4_096);
    }

    @Test
    void aClientIdHasWholeNamesOnly() {
        String longest = "t".repeat(249);

        assertThat(IcebergTableStatus.topicsIn(IcebergTableStatus.clientIdFor(List.of("a", "b", longest))))
                .containsExactly("a", "b");
        assertThat(IcebergTableStatus.topicsIn(IcebergTableStatus.clientIdFor(List.of(longest, "a"))))
                .isEmpty();
    }

    @Test
    void theBrokerAcceptsTheClientIdOfAnyTopics() {
        for (int length = 1; length <= 249; length++) {
            String clientId = IcebergTableStatus.clientIdFor(Collections.nCopies(300, "t".repeat(length)));

            assertThat(GroupHeartbeatSizeValidator.ofIdentity(new GroupMemberIdentity("m", "", clientId, "")))
                    .isEmpty();
        }
    }

    @Test
    void eachSpellingOfADestinationHasTheSameGroup() {
        assertThat(Stream.of("/lake/shop", "file:///lake/shop/", "/lake/./shop")
                        .map(to ->
                                IcebergTableDestination.of(to, null, "lograft").defaultGroup())
                        .distinct())
                .hasSize(1)
                .doesNotContain(
                        IcebergTableDestination.of("/lake", null, "lograft").defaultGroup());
    }
}
