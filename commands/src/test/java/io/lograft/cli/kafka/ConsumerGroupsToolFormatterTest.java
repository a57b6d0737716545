package io.lograft.cli.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.group.GroupJson;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ConsumerGroupsToolFormatterTest {
    @Test
    void aNameWithALineBreakForgesNoRow() {
        CliCommandResult groups = CliCommandResult.onlyAsDocument(
                new GroupJson.Listed("a\nb\t\"c\" d\\n", "Empty", "consumer", 0, 1, OptionalLong.empty()));

        assertThat(ConsumerGroupsToolFormatter.names(groups, false, Set.of())).isEqualTo("a\\nb\\t\"c\" d\\n\n");
    }
}
