package io.lograft.it.hosts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;

/** Carries all packets between two hosts with a delay, also those of open connections. See {@code delay-line.c}. */
record DelayLine(int one, int other, Process process) {
    static DelayLine between(Hosts hosts, int one, int other, Duration roundTrip) {
        String device = "delay" + Math.min(one, other) + "-" + Math.max(one, other);
        try {
            Process process = new ProcessBuilder(
                            NativeTools.program("delay-line").toString(),
                            Long.toString(roundTrip.toNanos() / 2_000),
                            device,
                            "/run/netns/" + hosts.namespace(one),
                            "/run/netns/" + hosts.namespace(other))
                    .redirectErrorStream(true)
                    .start();
            String answer = process.inputReader().readLine();
            if (!"ready".equals(answer)) {
                throw new IllegalStateException("the link cannot be delayed: " + answer);
            }
            route(hosts, one, other, device);
            route(hosts, other, one, device);
            return new DelayLine(one, other, process);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void route(Hosts hosts, int from, int to, String device) {
        Hosts.ip("-n %s addr add %s peer %s dev %s"
                .formatted(hosts.namespace(from), hosts.address(from), hosts.address(to), device));
        Hosts.ip("-n %s link set %s txqueuelen 10000 up".formatted(hosts.namespace(from), device));
    }

    boolean touches(int host) {
        return host == one || host == other;
    }

    /** The packets take their usual way again. Those in the line are lost, and TCP repeats them. */
    void remove() {
        process.destroyForcibly().onExit().join();
    }
}
