package io.lograft.cli.broker;

import io.lograft.options.Extensions;
import java.util.List;

/** The main class of a broker: a {@link BrokerProcess} with all options. */
public final class BrokerMain {
    private BrokerMain() {}

    public static void main(String[] args) {
        BrokerProcess.runAndExit(Extensions.all(), List.of(args));
    }
}
