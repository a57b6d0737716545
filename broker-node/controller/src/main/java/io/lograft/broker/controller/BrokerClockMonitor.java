package io.lograft.broker.controller;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.model.BrokerId;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the brokers whose clocks {@link BrokerClockSkewDetector} finds wrong. Owned by: controller loop. */
final class BrokerClockMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerClockMonitor.class);
    private static final long CHECK_MS = 1_000;

    private final EventLoop loop;
    private final ControllerRuntime controller;
    private final BrokerClockSkewDetector clocks = new BrokerClockSkewDetector();
    private volatile NavigableMap<BrokerId, Long> wrongClocks = new TreeMap<>();

    BrokerClockMonitor(EventLoop loop, ControllerRuntime controller) {
        this.loop = loop;
        this.controller = controller;
    }

    void start() {
        loop.scheduleEvery(CHECK_MS, this::compareClocks);
    }

    /** Records the wall-clock time of a broker's heartbeat, which is 0 if it sent none. */
    void record(BrokerId broker, long brokerWallMs, long nowMs) {
        clocks.record(broker, brokerWallMs, nowMs);
    }

    /** See {@link BrokerClockSkewDetector#agreedWallMs}. */
    long agreedWallMs(long nowMs) {
        return clocks.agreedWallMs(nowMs);
    }

    /**
     * Brokers whose clocks are wrong, with the milliseconds that they are ahead; known to the controller alone. Any
     * thread.
     */
    NavigableMap<BrokerId, Long> wrongClocks() {
        return wrongClocks;
    }

    private void compareClocks() {
        NavigableMap<BrokerId, Long> now = controller.isController()
                ? clocks.skewedBrokers(loop.clock().wallMs(), loop.clock().nowMs())
                : new TreeMap<>();
        if (!now.keySet().equals(wrongClocks.keySet())) {
            now.forEach((broker, aheadMs) -> LOG.warn(
                    "the clock of broker {} is {} s {} the clocks of most brokers",
                    broker,
                    Math.abs(aheadMs) / 1_000,
                    aheadMs > 0 ? "ahead of" : "behind"));
        }
        wrongClocks = now;
    }
}
