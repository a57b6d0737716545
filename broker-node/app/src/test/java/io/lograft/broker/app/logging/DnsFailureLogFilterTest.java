package io.lograft.broker.app.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

class DnsFailureLogFilterTest {
    private final List<String> reports = new CopyOnWriteArrayList<>();
    private final DnsFailureLogFilter filter = new DnsFailureLogFilter(reports::add);

    @Test
    void eachAddressIsReportedOnceAMinute() {
        for (int second = 0; second < 60; second++) {
            assertThat(filter.isLoggable(failure(second, "broker-2:7400"))).isFalse();
            assertThat(filter.isLoggable(failure(second, "broker-3:7400"))).isFalse();
        }
        assertThat(reports)
                .containsExactly(
                        "the name in broker-2:7400 does not resolve; the broker keeps trying",
                        "the name in broker-3:7400 does not resolve; the broker keeps trying");

        assertThat(filter.isLoggable(failure(60, "broker-2:7400"))).isFalse();
        assertThat(reports).hasSize(3).last().asString().contains("broker-2:7400");
    }

    @Test
    void otherWarningsPass() {
        LogRecord withParameter = new LogRecord(Level.WARNING, "[{0}] Uncaught exception");
        withParameter.setParameters(new Object[] {"Channel<1>: (broker-2:7400)"});
        assertThat(filter.isLoggable(withParameter)).isTrue();
        assertThat(filter.isLoggable(new LogRecord(Level.WARNING, null))).isTrue();
        assertThat(reports).isEmpty();
    }

    /** The filter goes by gRPC's wording, which a new version may change. */
    @Test
    void theWarningOfARealChannelIsRecognised() {
        Logger channels = Logger.getLogger("io.grpc.internal.ManagedChannelImpl");
        channels.setLevel(Level.WARNING);
        channels.setFilter(filter);
        NameResolverProvider noNames = new NoNames();
        NameResolverRegistry.getDefaultRegistry().register(noNames);
        ManagedChannel channel = ManagedChannelBuilder.forTarget("gone:///broker-2:7400")
                .usePlaintext()
                .build();
        try {
            channel.getState(true); // Resolves on this thread.
            assertThat(reports).contains("the name in gone:///broker-2:7400 does not resolve; the broker keeps trying");
        } finally {
            channel.shutdownNow();
            NameResolverRegistry.getDefaultRegistry().deregister(noNames);
            channels.setFilter(null);
            channels.setLevel(null);
        }
    }

    private static LogRecord failure(int second, String address) {
        LogRecord entry = new LogRecord(Level.WARNING, "[{0}] Failed to resolve name. status={1}");
        entry.setParameters(new Object[] {"Channel<" + second + ">: (" + address + ")", Status.UNAVAILABLE});
        entry.setInstant(Instant.ofEpochSecond(second));
        return entry;
    }

    /** Fails for every name, without a question to DNS. */
    private static final class NoNames extends NameResolverProvider {
        @Override
        protected boolean isAvailable() {
            return true;
        }

        @Override
        protected int priority() {
            return 0;
        }

        @Override
        public String getDefaultScheme() {
            return "gone";
        }

        @Override
        public NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
            return new NameResolver() {
                @Override
                public String getServiceAuthority() {
                    return "broker-2:7400";
                }

                @Override
                public void start(Listener2 listener) {
                    listener.onError(Status.UNAVAILABLE);
                }

                @Override
                public void shutdown() {}
            };
        }
    }
}
