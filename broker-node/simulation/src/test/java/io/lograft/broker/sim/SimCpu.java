package io.lograft.broker.sim;

import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.vitals.NetworkThreadInspector;
import java.util.List;

/** The processors of a machine, as its broker's one network thread gets them. */
final class SimCpu implements NetworkThreadInspector {
    /** How much of a core a broker uses for an equal share of the work. */
    static final int USUAL_PERCENT = 10;

    private final SimMachine machine;
    private final SimWorld world;
    private int delayMsMax;
    private boolean isHeld;
    private int usedPercent = USUAL_PERCENT;
    private long usedMs;
    private long countedMs;

    SimCpu(SimMachine machine, SimWorld world) {
        this.machine = machine;
        this.world = world;
    }

    /** Each turn of a partition loop waits for up to so long, while the process uses so much of a core. */
    void starve(int newDelayMsMax, int percent) {
        machine.faultInjected();
        delayMsMax = newDelayMsMax;
        use(percent);
    }

    /** The thread runs one task without end, so it serves neither its loops nor its sockets. */
    void hold() {
        machine.faultInjected();
        isHeld = true;
        use(100);
    }

    void heal() {
        delayMsMax = 0;
        isHeld = false;
        use(USUAL_PERCENT);
    }

    private void use(int percent) {
        usedMs = processCpuMs();
        countedMs = world.nowMs();
        usedPercent = percent;
    }

    boolean isHeld() {
        return isHeld;
    }

    long delayMs() {
        return delayMsMax == 0 ? 0 : world.between(delayMsMax / 2, delayMsMax);
    }

    @Override
    public List<State> states() {
        if (machine.areWritesStuck()) {
            return List.of(State.BLOCKED);
        }
        return List.of(isHeld || delayMsMax > 0 ? State.RUNNABLE : State.IDLE);
    }

    @Override
    public String stalledStacks() {
        return "";
    }

    @Override
    public long processCpuMs() {
        return usedMs + (world.nowMs() - countedMs) * usedPercent / 100;
    }
}
