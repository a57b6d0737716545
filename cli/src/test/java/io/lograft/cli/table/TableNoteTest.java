package io.lograft.cli.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TableNoteTest {
    @Test
    void aNoteComesBackAndOtherMetadataIsNone() {
        TableNote note =
                new TableNote("lake.größe", TableNote.State.WAITING, "\"why\"", 7, 1, Optional.of(Instant.EPOCH));

        assertThat(TableNote.decode(note.encoded())).contains(note);
        assertThat(Stream.of("", "{", "[]", "{\"table\":1}", note.encoded().replace("waiting", "later")))
                .allMatch(text -> TableNote.decode(text).isEmpty());
    }

    @Test
    void anyNoteFitsIntoTheMetadataOfAnOffset() {
        String worst = "\1".repeat(5_000);

        assertThat(TableNote.unread(worst)
                        .in(TableNote.State.STOPPED, worst)
                        .encoded()
                        .getBytes(UTF_8))
                .hasSizeLessThanOrEqualTo(4_096);
    }

    @Test
    void aClientIdHasWholeNamesOnly() {
        String longest = "t".repeat(249);

        assertThat(TableNote.topicsIn(TableNote.clientIdFor(List.of("a", "b", longest))))
                .containsExactly("a", "b");
        assertThat(TableNote.clientIdFor(List.of(longest, "a"))).hasSize(255);
    }

    @Test
    void eachSpellingOfADestinationHasTheSameGroup() {
        assertThat(Stream.of("/lake/shop", "file:///lake/shop/", "/lake/./shop")
                        .map(to -> TableDestination.of(to, null, "lograft").usualGroup())
                        .distinct())
                .hasSize(1)
                .doesNotContain(TableDestination.of("/lake", null, "lograft").usualGroup());
    }
}
