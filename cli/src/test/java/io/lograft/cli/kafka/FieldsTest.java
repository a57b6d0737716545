package io.lograft.cli.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.report.Json;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FieldsTest {
    @Test
    void aNameWithALineBreakForgesNoRow() {
        Fields groups = new Fields(Json.object("group", "a\nb\t\"c\" d\\n", "state", "Empty"));

        assertThat(GroupShapes.names(groups, false, Set.of())).isEqualTo("a\\nb\\t\"c\" d\\n\n");
    }
}
