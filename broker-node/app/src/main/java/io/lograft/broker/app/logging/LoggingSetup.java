package io.lograft.broker.app.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.lograft.broker.text.TerminalEscaper;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * Configures Logback. A broker logs its state changes to standard output, while a command or a test logs only warnings,
 * to standard error. This is done in code, because parsing XML would double a command's startup time. An operator can
 * override it with {@code LOGRAFT_JAVA_OPTS=-Dlogback.configurationFile=FILE}.
 *
 * <p>Logback creates one instance, on the thread that logs first.
 */
@ConfiguratorRank(ConfiguratorRank.CUSTOM_TOP_PRIORITY)
public final class LoggingSetup extends ContextAwareBase implements Configurator {
    /** Set in a process that runs one of Kafka's tools, which reports the failures of Kafka's client by itself. */
    public static final String KAFKA_TOOL_PROPERTY = "lograft.kafka.tool";

    static final String APPENDER = "lograft";

    private static final String BROKER_PROPERTY = "lograft.broker";

    /** In UTC, as all times that the commands print: logs of several machines are read side by side. */
    private static final String PATTERN = "%d{yyyy-MM-dd'T'HH:mm:ss.SSS'Z', UTC} %-5level %logger{0}: %msg%n";

    /** Held here, because the JDK forgets the settings of an unreferenced logger. */
    private static final java.util.logging.Logger JUL_ROOT = java.util.logging.Logger.getLogger("");

    /**
     * The loggers of gRPC's channels, in both our copy and Ratis'. They are referenced so that they keep their
     * settings.
     */
    private static final List<java.util.logging.Logger> JUL_CHANNELS = List.of(
            java.util.logging.Logger.getLogger("io.grpc.internal.ManagedChannelImpl"),
            java.util.logging.Logger.getLogger("org.apache.ratis.thirdparty.io.grpc.internal.ManagedChannelImpl"));

    /**
     * The loggers of gRPC's servers, in both our copy and Ratis'. They are referenced so that they keep their settings.
     */
    private static final List<java.util.logging.Logger> JUL_SERVERS = List.of(
            java.util.logging.Logger.getLogger("io.grpc.netty.NettyServerHandler"),
            java.util.logging.Logger.getLogger("org.apache.ratis.thirdparty.io.grpc.netty.NettyServerHandler"));

    /** Libraries that are too verbose for operators. Those for S3 would print tokens and records. */
    private static final List<String> QUIET = List.of(
            "org.apache.ratis", "io.netty", "io.grpc", "org.rocksdb", "org.apache.hc", "software.amazon", "reactor");

    /**
     * These loggers warn at each start, absent voter and change of controller; the broker's own lines report those
     * events.
     */
    private static final List<String> SILENT = List.of(
            "org.apache.ratis.grpc.server.GrpcLogAppender",
            "org.apache.ratis.grpc.server.GrpcServerProtocolService",
            "org.apache.ratis.grpc.GrpcUtil",
            "org.apache.ratis.server.RaftServer$Division");

    /** On a machine with loopback only these warn of a missing hardware address, which Netty uses for ids alone. */
    private static final List<String> HARDWARE_ADDRESS = List.of(
            "io.netty.util.internal.MacAddressUtil",
            "org.apache.ratis.thirdparty.io.netty.util.internal.MacAddressUtil");

    /** Selects the broker's logging configuration. Call it before anything logs. */
    public static void forBroker() {
        System.setProperty(BROKER_PROPERTY, "true");
        // gRPC writes to the JDK's own logger; only what is wrong, but with its cause.
        System.setProperty(
                "java.util.logging.SimpleFormatter.format", "%1$tFT%1$tT.%1$tL%1$tz %4$-7s %3$s: %5$s%6$s%n");
        JUL_ROOT.setLevel(java.util.logging.Level.WARNING);
        DnsFailureLogFilter names = new DnsFailureLogFilter(
                line -> LoggerFactory.getLogger(DnsFailureLogFilter.class).warn(line));
        JUL_CHANNELS.forEach(logger -> logger.setFilter(names));
        GrpcStreamErrorLogFilter streams = new GrpcStreamErrorLogFilter(
                line -> LoggerFactory.getLogger(GrpcStreamErrorLogFilter.class).debug(line));
        JUL_SERVERS.forEach(logger -> logger.setFilter(streams));
    }

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (System.getProperty("logback.configurationFile") != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        boolean isBroker = Boolean.getBoolean(BROKER_PROPERTY);

        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setContext(context);
        console.setName(APPENDER);
        console.setTarget(isBroker ? "System.out" : "System.err");
        console.setEncoder(text(context));
        console.start();
        var root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.setLevel(isBroker ? Level.INFO : Level.WARN);
        root.addAppender(console);
        QUIET.forEach(name -> context.getLogger(name).setLevel(Level.WARN));
        SILENT.forEach(name -> context.getLogger(name).setLevel(Level.ERROR));
        HARDWARE_ADDRESS.forEach(name -> context.getLogger(name).setLevel(Level.ERROR));
        // Azure's library logs the failures that it throws, and the store reports them without secrets.
        context.getLogger("com.azure").setLevel(Level.OFF);
        // A mirror reports failures of its source itself: once, and without the secrets in its file.
        if (isBroker || Boolean.getBoolean(KAFKA_TOOL_PROPERTY)) {
            context.getLogger("org.apache.kafka").setLevel(Level.OFF);
        }
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    public static Encoder<ILoggingEvent> text(LoggerContext context) {
        PatternLayout layout = new PatternLayout() {
            @Override
            public String doLayout(ILoggingEvent event) {
                // Messages quote names that clients have chosen, and commands log to the terminal.
                return TerminalEscaper.escapeLines(super.doLayout(event));
            }
        };
        layout.setContext(context);
        layout.setPattern(PATTERN);
        layout.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setLayout(layout);
        encoder.start();
        return encoder;
    }
}
