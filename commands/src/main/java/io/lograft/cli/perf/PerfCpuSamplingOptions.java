package io.lograft.cli.perf;

import io.lograft.client.Admin;
import io.lograft.client.ClusterDescription;
import io.lograft.client.LograftException;
import io.lograft.model.AddressText;
import java.util.List;
import picocli.CommandLine.Option;

/**
 * The options that tell the CLI's {@code perf} commands how to measure the brokers' CPU time: from local processes, or
 * from the metrics on the brokers' HTTP ports. Without an option, each broker's default HTTP port is used.
 */
final class PerfCpuSamplingOptions {
    private static final int HTTP_PORT_STEP = 2;

    @Option(
            names = "--broker-pids",
            paramLabel = "PID",
            split = ",",
            description = "Processes of the brokers on this machine, for their CPU time.")
    private List<Long> pids = List.of();

    @Option(
            names = "--broker-http",
            paramLabel = "HOST:PORT",
            split = ",",
            description = "HTTP ports of the brokers, for their CPU time. Default: each gRPC port + 2.")
    private List<String> httpAddresses = List.of();

    BrokerCpuSampler open(Admin admin) {
        if (!pids.isEmpty()) {
            return BrokerCpuSampler.ofProcesses(pids);
        }
        return BrokerCpuSampler.ofMetrics(httpAddresses.isEmpty() ? usualAddresses(admin) : httpAddresses);
    }

    private static List<String> usualAddresses(Admin admin) {
        try {
            return admin.describeCluster().brokers().stream()
                    .filter(broker -> !broker.isFenced())
                    .map(PerfCpuSamplingOptions::httpAddress)
                    .toList();
        } catch (LograftException e) {
            return List.of(); // Then the figure is left out.
        }
    }

    private static String httpAddress(ClusterDescription.Broker broker) {
        return AddressText.of(broker.host(), broker.port() + HTTP_PORT_STEP);
    }
}
