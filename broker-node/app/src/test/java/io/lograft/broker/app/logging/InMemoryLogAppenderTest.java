package io.lograft.broker.app.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class InMemoryLogAppenderTest {
    @Test
    void keepsTheNewestLinesThatFit() {
        LoggerContext logging = new LoggerContext();
        logging.setMDCAdapter(new LogbackMDCAdapter());
        InMemoryLogAppender recent = new InMemoryLogAppender(100);
        recent.listenTo(logging);
        recent.listenTo(logging);

        Stream.of("first", "second", "third")
                .forEach(line -> logging.getLogger("Test").info(line));

        assertThat(recent.text()).hasLineCount(2).contains("INFO  Test: second").endsWith("third\n");
    }
}
