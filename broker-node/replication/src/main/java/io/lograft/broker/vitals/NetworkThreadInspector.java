package io.lograft.broker.vitals;

import java.util.List;

/** Tells what a broker's network threads are doing. Its methods never wait for them. Owned by: metadata loop. */
public interface NetworkThreadInspector {
    /** What one thread does. */
    enum State {
        /** It has run its tasks, and waits for more. */
        IDLE,
        /** It uses a processor, or waits for one. */
        RUNNABLE,
        /** It has run no task since the last look, and waits for something other than a processor. */
        BLOCKED
    }

    /** Looks at all threads, always in the same order. */
    List<State> states();

    /** Returns the names and stacks of the threads that had run no task at the last look. */
    String stalledStacks();

    /** Returns the CPU time that the whole process has used. */
    long processCpuMs();
}
