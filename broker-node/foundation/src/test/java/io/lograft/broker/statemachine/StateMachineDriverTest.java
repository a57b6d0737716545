package io.lograft.broker.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StateMachineDriverTest {
    private final List<String> executed = new ArrayList<>();
    /** An event is the list of its effects. */
    private final StateMachineDriver<String, String> driver = new StateMachineDriver<>(
            (event, nowMs, effects) -> effects.addAll(List.of(event.split(" ", -1))),
            this::execute,
            () -> 0,
            StateMachineInterceptor.none());

    private String execute(String effect) {
        executed.add(effect);
        switch (effect) {
            case "cause" -> driver.on("caused");
            case "stop" -> driver.stop();
            default -> {}
        }
        return effect.equals("fail") ? "failure" : null;
    }

    @ParameterizedTest
    @CsvSource({
        "cause next, cause next caused",
        "cause fail dropped, cause fail failure caused",
        "cause stop dropped, cause stop"
    })
    void effectsComeFirstThenAFailureThenCausedEvents(String event, String expected) {
        driver.on(event);
        assertThat(String.join(" ", executed)).isEqualTo(expected);
    }
}
