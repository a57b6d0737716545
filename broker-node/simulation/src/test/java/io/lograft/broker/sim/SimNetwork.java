package io.lograft.broker.sim;

import io.lograft.broker.sim.world.SimWorld;
import java.util.Set;
import java.util.TreeSet;

/**
 * Which node reaches which, and how long a message takes. Nodes are numbers: brokers, with the controllers that they
 * are, have their ids; clients are above {@link #FIRST_CLIENT} and always reach everybody.
 */
final class SimNetwork {
    static final int FIRST_CLIENT = 100;

    private final SimWorld world;
    /** Directed links that are cut, as from * 1000 + to. */
    private final Set<Integer> cut = new TreeSet<>();

    private final NeedlessCureChecker cures;

    private int sessionDelayMs;
    private int distantBroker;
    private int distanceMs;

    SimNetwork(SimWorld world, NeedlessCureChecker cures) {
        this.world = world;
        this.cures = cures;
    }

    boolean isUp(int from, int to) {
        return from == to || !cut.contains(from * 1000 + to);
    }

    /** True where each reaches the other. */
    boolean isUpBothWays(int one, int other) {
        return isUp(one, other) && isUp(other, one);
    }

    void cut(int from, int to) {
        cures.faultInjected();
        cut.add(from * 1000 + to);
    }

    /** Each message between this broker and another one takes so much longer. */
    void slowLinksOf(int broker, int delayMs) {
        cures.faultInjected();
        distantBroker = broker;
        distanceMs = delayMs;
    }

    int linkDelayMs(int from, int to) {
        return (from == distantBroker) != (to == distantBroker) ? distanceMs : 0;
    }

    void healAll() {
        cut.clear();
        sessionDelayMs = 0;
        distanceMs = 0;
    }

    /** Whatever brokers and controllers tell each other takes up to so much longer. */
    void delaySessions(int delayMs) {
        sessionDelayMs = delayMs;
    }

    int sessionDelayMs() {
        return world.between(0, sessionDelayMs);
    }

    int delayMs() {
        return world.chance(0.05) ? world.between(0, 60) : world.between(0, 3);
    }

    /** One direction of a connection: keeps order, and loses what arrives while the link is cut. */
    final class Pipe {
        private final int from;
        private final int to;
        private long lastArrivalMs;

        Pipe(int from, int to) {
            this.from = from;
            this.to = to;
        }

        void send(Runnable delivery) {
            lastArrivalMs = Math.max(lastArrivalMs, world.nowMs() + delayMs());
            world.after(lastArrivalMs - world.nowMs(), () -> {
                if (isUp(from, to)) {
                    delivery.run();
                }
            });
        }
    }

    Pipe pipe(int from, int to) {
        return new Pipe(from, to);
    }
}
