package io.lograft.broker.kafka;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.lograft.broker.fuzz.FuzzChecks;
import io.lograft.broker.kafka.connection.KafkaConnection;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.LoggerFactory;

/**
 * Requests of Kafka clients, from the bytes to the log of a leader and back. What makes no sense ends the connection with a
 * line in the log; a failure of ours would be an error there.
 */
public final class KafkaRequestFuzz {
    private static final int EXPANDED_BYTES_MAX = 16 << 20;

    private KafkaRequestFuzz() {}

    /** The input is one frame without its size. */
    public static void fuzzerTestOneInput(byte[] input) {
        Logger logger = (Logger) LoggerFactory.getLogger(KafkaConnection.class);
        ListAppender<ILoggingEvent> events = new ListAppender<>();
        events.start();
        logger.addAppender(events);
        logger.setAdditive(false);
        try {
            FuzzChecks.withinMemory(input.length, EXPANDED_BYTES_MAX, () -> {
                try (ServedBroker broker = new ServedBroker(new ScriptedQueues())) {
                    ByteBuf frame = Unpooled.buffer(4 + input.length)
                            .writeInt(input.length)
                            .writeBytes(input);
                    EmbeddedChannel channel = broker.send(frame);
                    channel.releaseOutbound();
                    channel.close();
                    broker.checkLogs();
                }
            });
        } finally {
            logger.detachAppender(events);
            logger.setAdditive(true);
        }
        for (ILoggingEvent event : events.list) {
            FuzzChecks.check(
                    event.getLevel() != Level.ERROR,
                    event.getThrowableProxy() == null
                            ? event.getFormattedMessage()
                            : event.getThrowableProxy().getClassName() + ": "
                                    + event.getThrowableProxy().getMessage());
        }
    }

    /** Takes the inputs to begin with. */
    public interface Sink {
        void put(String name, byte[] input) throws IOException;
    }

    /** An ordinary request of each kind, in the oldest and in the newest version. */
    public static void seeds(Sink sink) throws IOException {
        try (ServedBroker broker = new ServedBroker(new ScriptedQueues())) {
            for (ApiKeys api : broker.served()) {
                for (short version : new short[] {api.oldestVersion(), KafkaRequestContext.highestVersion(api)}) {
                    ByteBuf frame = SampleRequests.frame(api, version);
                    byte[] input = new byte[frame.readableBytes() - 4];
                    frame.getBytes(4, input);
                    sink.put(api.name + "-" + version, input);
                }
            }
        }
    }
}
