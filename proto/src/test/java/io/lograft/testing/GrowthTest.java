package io.lograft.testing;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class GrowthTest {
    private record Holder(Optional<Supplier<Map<String, List<Object>>>> nested) {}

    private final List<Object> kept = new ArrayList<>();

    private Map<String, Long> costs(Object... skipped) {
        Map<String, List<Object>> map = Map.of("kept", kept);
        return Map.of("objects", ReachableObjects.count(new Holder(Optional.of(() -> map)), skipped));
    }

    @Test
    void oneEntryForEachStepIsFoundBehindFieldsAndContainers() {
        assertThatThrownBy(() -> Growth.assertNone(10, step -> kept.add("same"), this::costs))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("the costs that grow");
    }

    @Test
    void aSkippedObjectMayGrow() {
        Growth.assertNone(10, kept::add, () -> costs(kept));
    }
}
