package io.lograft.cli.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class TableNamingOptionsTest {
    private static final Optional<Pattern> PATTERN = Optional.of(Pattern.compile("shop\\.(\\w+)\\.(.+)"));

    @Test
    void aTemplateHasTheTopicAndTheGroupsOfThePattern() {
        assertThat(new TopicNameTemplate("{topic} {sql_topic} {2}_{1} {other}")
                        .expand("shop.public.Line-items", PATTERN))
                .isEqualTo("shop.public.Line-items shop_public_line_items Line-items_public {other}");
        assertThatThrownBy(() -> new TopicNameTemplate("{3}").requireGroupsIn(PATTERN))
                .hasMessageContaining("has group 3");
        assertThatThrownBy(() -> new TopicNameTemplate("{1}").expand("orders", PATTERN))
                .hasMessageContaining("matches topic orders");
    }

    @Test
    void workersWithOtherTableNamesHaveAnotherGroupOfTheSameDestination() {
        IcebergTableDestination lake = IcebergTableDestination.of("/lake", null, "lograft");

        assertThat(lake.defaultGroup(TopicNameTemplate.TOPIC)).isEqualTo(lake.defaultGroup());
        assertThat(lake.defaultGroup(new TopicNameTemplate("raw_{topic}"))).startsWith(lake.defaultGroup() + "-");
    }

    @Test
    void thePartitioningIsSpelledAsInSpark() {
        assertThat(TablePartitionField.parseAll("Months(_timestamp), bucket(16, after.id),region"))
                .containsExactly(
                        new TablePartitionField("month", "_timestamp"),
                        new TablePartitionField("bucket[16]", "after.id"),
                        new TablePartitionField("identity", "region"));
        for (String wrong : new String[] {"", "week(at)", "bucket(0, id)", "a,", "day(at"}) {
            assertThatThrownBy(() -> TablePartitionField.parseAll(wrong)).hasMessageContaining("is none of");
        }
    }
}
