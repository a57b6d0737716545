package io.lograft.cli.probe;

import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.WaitNotice;
import io.lograft.client.Lograft;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The options of {@code cluster health} that run the probe. */
public final class ProbeOptions {
    private static final Pattern HTTP_ADDRESS =
            Pattern.compile("([0-9]{1,9})@((?:[\\w.-]+|\\[[0-9a-fA-F:.]+]):([0-9]{1,5}))");
    private static final int PORT_MAX = 65_535;

    @Option(
            names = "--probe",
            description = "Also write and read through every listener of every broker, for each leader, in a"
                    + " temporary topic. It needs the role operator, or describe on the cluster with write and read on"
                    + " topic:__lograft_probe*.")
    private boolean isWanted;

    @Option(
            names = "--probe-listeners",
            paramLabel = "grpc|simple|kafka|http|registry",
            split = ",",
            description = "Probe only these. Default: all.")
    private List<ProbeListener> listeners = new ArrayList<>();

    @Option(
            names = "--probe-http",
            paramLabel = "ID@HOST:PORT",
            split = ",",
            description = "Where a broker's rest:// listener is reached from here. Default: its advertised host.")
    private List<String> httpAddresses = new ArrayList<>();

    /** Runs the probe if the options ask for it. */
    public Optional<ProbeReport> run(CliContext context, Lograft cluster) throws InterruptedException, IOException {
        if (!isWanted) {
            if (!listeners.isEmpty() || !httpAddresses.isEmpty()) {
                throw new CliFailure(CliFailure.USAGE, "--probe-listeners and --probe-http need --probe");
            }
            return Optional.empty();
        }
        ProbeRouteFinder.Settings settings = new ProbeRouteFinder.Settings(
                listeners.isEmpty() ? EnumSet.allOf(ProbeListener.class) : EnumSet.copyOf(listeners),
                httpAddressesById(),
                context.security());
        try (var _ = WaitNotice.of(context.err(), "waiting for the probe's records to be written and read")) {
            return Optional.of(ProbeRunner.run(cluster.admin(), settings));
        }
    }

    private Map<Integer, String> httpAddressesById() {
        Map<Integer, String> byId = new HashMap<>();
        for (String text : httpAddresses) {
            Matcher parts = HTTP_ADDRESS.matcher(text);
            if (!parts.matches() || Integer.parseInt(parts.group(3)) > PORT_MAX) {
                throw new CliFailure(CliFailure.USAGE, "--probe-http: '" + text + "' is not ID@HOST:PORT");
            }
            byId.put(Integer.parseInt(parts.group(1)), parts.group(2));
        }
        return byId;
    }
}
