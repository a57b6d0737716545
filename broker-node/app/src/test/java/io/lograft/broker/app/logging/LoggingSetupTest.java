package io.lograft.broker.app.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.joran.spi.JoranException;
import io.lograft.broker.text.JsonTrees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TimeZone;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoggingSetupTest {
    private final LoggerContext context = new LoggerContext();

    @Test
    void timesAreInUtcWhateverTheZoneOfTheMachine() {
        TimeZone former = TimeZone.getDefault();
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Kolkata"));
        try {
            LoggingSetup setup = new LoggingSetup();
            setup.setContext(context);
            setup.configure(context);
            var console = (ConsoleAppender<ILoggingEvent>)
                    context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).getAppender(LoggingSetup.APPENDER);
            LoggingEvent event = new LoggingEvent(
                    "x", context.getLogger("a.Part"), ch.qos.logback.classic.Level.INFO, "it works", null, null);
            event.setTimeStamp(1_000);
            assertThat(new String(console.getEncoder().encode(event), StandardCharsets.UTF_8))
                    .startsWith("1970-01-01T00:00:01.000Z INFO  Part: it works");
        } finally {
            TimeZone.setDefault(former);
            context.stop();
        }
    }

    @Test
    void theShippedFileForJsonWorks(@TempDir Path logs) throws JoranException, IOException {
        context.setMDCAdapter(new LogbackMDCAdapter());
        context.putProperty("lograft.logs", logs.toString());
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(Path.of("../../config/logback-json.xml").toFile());
        context.getLogger("a.Part").info("it {}", "works");
        context.stop();
        List<String> lines = Files.readAllLines(logs.resolve("broker.log"));
        assertThat(lines).hasSize(1);
        assertThat(JsonTrees.text(JsonTrees.parse(lines.get(0)).get("formattedMessage")))
                .isEqualTo("it works");
    }
}
