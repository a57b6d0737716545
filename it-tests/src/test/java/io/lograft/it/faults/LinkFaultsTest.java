package io.lograft.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.hosts.Hosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The faults that tests put on a link do what they say. No broker takes part, so none can work around them. */
@Tag("faults")
@Tag("root")
class LinkFaultsTest {
    private static final Duration ROUND_TRIP = Duration.ofSeconds(1);
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @Test
    void aDelayHoldsBetweenTwoHostsUntilItIsHealed() throws Exception {
        try (Hosts hosts = Hosts.create(3)) {
            hosts.delay(1, 2, ROUND_TRIP);

            assertThat(roundTrip(hosts, 1, 2)).isGreaterThanOrEqualTo(ROUND_TRIP);
            Eventually.holds(
                    PATIENCE,
                    "another link is fast",
                    () -> roundTrip(hosts, 1, 3).compareTo(ROUND_TRIP) < 0);
            hosts.heal(2);
            Eventually.holds(
                    PATIENCE,
                    "the link is fast again",
                    () -> roundTrip(hosts, 1, 2).compareTo(ROUND_TRIP) < 0);
        }
    }

    @Test
    void aCutLosesThePacketsOfOneDirection() throws Exception {
        try (Hosts hosts = Hosts.create(2)) {
            hosts.cutOneWay(1, 2);

            on(hosts, 1, "echo > /dev/udp/" + hosts.address(2) + "/9").orFail();
            on(hosts, 2, "echo > /dev/udp/" + hosts.address(1) + "/9").orFail();

            Eventually.holds(PATIENCE, "the other direction works", () -> unwantedDatagrams(hosts, 1) == 1);
            assertThat(unwantedDatagrams(hosts, 2)).isZero();
        }
    }

    /** A closed port refuses a connection after one round trip. */
    private static Duration roundTrip(Hosts hosts, int from, int to) throws Exception {
        long startNs = System.nanoTime();
        assertThat(on(hosts, from, "echo > /dev/tcp/" + hosts.address(to) + "/9")
                        .err())
                .contains("refused");
        return Duration.ofNanos(System.nanoTime() - startNs);
    }

    private static int unwantedDatagrams(Hosts hosts, int host) throws Exception {
        return Integer.parseInt(on(hosts, host, "awk '/^Udp: [0-9]/ { print $3 }' /proc/net/snmp")
                .orFail()
                .strip());
    }

    private static Shell.Result on(Hosts hosts, int host, String line) throws Exception {
        List<String> command = new ArrayList<>(hosts.prefix(host));
        command.addAll(List.of("bash", "-c", line));
        return Shell.inRoot().with("LC_ALL", "C").run(PATIENCE, command.toArray(String[]::new));
    }
}
