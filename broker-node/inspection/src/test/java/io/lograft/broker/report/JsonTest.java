package io.lograft.broker.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.model.TopicPartition;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class JsonTest {
    record Values(
            Optional<String> text,
            OptionalLong count,
            Instant timeMs,
            Optional<Duration> ageMs,
            List<Optional<Float>> rates) {}

    record Parts(
            @Json.Flat Optional<TopicPartition> place,
            @Json.IfPresent Optional<String> note,
            @Json.Hidden int secret,
            int last) {}

    @Test
    void anEmptyOptionalIsNullAndTimesAreMilliseconds() {
        Values values = new Values(
                Optional.empty(),
                OptionalLong.of(3),
                Instant.ofEpochSecond(2),
                Optional.of(Duration.ofNanos(1_999_999)),
                List.of(Optional.of(0.1f), Optional.empty()));

        assertThat(Json.write(values))
                .isEqualTo("{\"text\":null,\"count\":3,\"timeMs\":2000,\"ageMs\":1,\"rates\":[0.1,null]}");
    }

    @Test
    void aFlatPartStandsInItsPlace() {
        assertThat(Json.write(new Parts(Optional.of(new TopicPartition("t", 1)), Optional.of("n"), 7, 2)))
                .isEqualTo("{\"topic\":\"t\",\"partition\":1,\"note\":\"n\",\"last\":2}");
    }

    @Test
    void absentAndHiddenPartsAreLeftOut() {
        assertThat(Json.write(new Parts(Optional.empty(), Optional.empty(), 7, 2)))
                .isEqualTo("{\"last\":2}");
    }

    @Test
    void aClassThatIsNoRecordIsRefused() {
        assertThatThrownBy(() -> Json.write(List.of(Path.of("a")))).hasMessageContaining("no JSON form for");
    }
}
