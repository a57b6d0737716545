package io.lograft.broker.group.sim;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.ClusterAgreedClock;
import io.lograft.broker.controller.SimulatedSurvey;
import io.lograft.broker.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The clocks of three brokers, of which one at a time is wrong by days for a while. The brokers compare them through their
 * controller, and go by what they agree on.
 */
final class SimClocks {
    static final long RIGHT_MS = 1_800_000_000_000L;

    private static final int BROKERS = 3;
    private static final long DAY_MS = 24L * 3_600_000;
    private static final long COMPARE_EVERY_MS = 2_000;

    private final SimWorld world;
    private final BooleanSupplier mayGoWrong;
    private final SimulatedSurvey survey = new SimulatedSurvey();
    private final List<Machine> machines = new ArrayList<>();

    SimClocks(SimWorld world, BooleanSupplier mayGoWrong) {
        this.world = world;
        this.mayGoWrong = mayGoWrong;
        for (int i = 0; i < BROKERS; i++) {
            machines.add(new Machine(world, world.between(0, 1_000_000)));
        }
        compare();
        setLater();
    }

    /** One of the brokers. */
    Machine any() {
        return machines.get(world.between(0, BROKERS - 1));
    }

    private void compare() {
        for (int i = 0; i < BROKERS; i++) {
            survey.heard(i + 1, machines.get(i).own.wallMs(), world.nowMs());
        }
        long controllerWallMs = machines.getFirst().own.wallMs();
        machines.forEach(machine ->
                machine.agreement.recordControllerTime(controllerWallMs, survey.agreedWallMs(world.nowMs())));
        world.after(COMPARE_EVERY_MS, this::compare);
    }

    private void setLater() {
        boolean isLong = world.chance(0.3);
        world.after(world.between(1_000, isLong ? 1_200_000 : 60_000), () -> {
            machines.forEach(machine -> machine.aheadMs = 0);
            if (mayGoWrong.getAsBoolean() && world.chance(0.7)) {
                Machine wrong = any();
                wrong.aheadMs = world.between(-10, 10) * DAY_MS;
                world.trace(() -> "a clock is wrong by " + wrong.aheadMs + " ms");
            }
            setLater();
        });
    }

    /** What a broker knows of the time. */
    static final class Machine {
        private final Clock own;
        private final ClusterAgreedClock agreement;
        private long aheadMs;

        private Machine(SimWorld world, long bootMs) {
            own = new Clock() {
                @Override
                public long nowMs() {
                    return bootMs + world.nowMs();
                }

                @Override
                public long wallMs() {
                    return RIGHT_MS + world.nowMs() + aheadMs;
                }
            };
            agreement = new ClusterAgreedClock(own);
        }

        /** Its own clock alone. */
        Clock own() {
            return own;
        }

        ClusterAgreedClock agreement() {
            return agreement;
        }
    }
}
