package io.lograft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TerminalTest {
    /** An empty value means that the system does not say. */
    @ParameterizedTest
    @CsvSource({
        "true,true,true",
        ",,true",
        "true,,true",
        ",true,true",
        "false,,false",
        ",false,false",
        "false,true,false"
    })
    void aCommandAsksUnlessAStreamIsKnownToBeNoTerminal(Boolean input, Boolean output, boolean asks) {
        assertThat(Terminal.isInteractive(Optional.ofNullable(input), Optional.ofNullable(output)))
                .isEqualTo(asks);
    }
}
