package io.lograft.broker.report;

import io.lograft.client.ClusterDescription;
import io.lograft.client.ClusterDescription.Sickness;
import io.lograft.client.LograftException;
import io.lograft.client.storage.LogDirectories;
import io.lograft.model.ErrorCode;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Turns the health problems that the controller has diagnosed in a broker, such as a hung disk, into labels and advice
 * for operators. Pure.
 */
public final class SickBrokerFindings {
    private SickBrokerFindings() {}

    /** "sick" or "on probation"; empty for a healthy broker. */
    public static Optional<String> label(List<Sickness> sicknesses) {
        return worst(sicknesses).map(sickness -> sickness.isOnProbation() ? "on probation" : "sick");
    }

    /** The state that the broker gives its directory, unless the controller has a verdict on it. */
    public static String state(ClusterDescription.Broker broker, LogDirectories.Directory directory) {
        List<Sickness> own = broker.sicknesses().stream()
                .filter(sickness ->
                        !directory.id().isEmpty() && sickness.directoryId().equals(directory.id()))
                .toList();
        return label(own).orElse(directory.state());
    }

    /** Throws {@link LograftException} at once for a stalled broker, to which a request would only time out. */
    public static void checkResponsive(ClusterDescription.Broker broker) {
        for (Sickness sickness : broker.sicknesses()) {
            if (sickness.kind().equals("stalled-loop") && !sickness.isOnProbation()) {
                throw new LograftException(ErrorCode.UNAVAILABLE, sickness.description());
            }
        }
    }

    /** Gives the broker's sickness as the reason for {@code what}. */
    static Optional<Finding> explain(String what, ClusterDescription.Broker broker) {
        return worst(broker.sicknesses())
                .map(sickness -> new Finding(what + ", and " + sickness.description(), advice(sickness)));
    }

    /** Returns advice for the operator, or an empty string if there is nothing to do. */
    static String advice(Sickness sickness) {
        if (sickness.isOnProbation()) {
            return "";
        }
        return switch (sickness.kind()) {
            case "hung-disk", "slow-disk" -> "repair or replace that disk";
            case "slow-broker" -> "check that broker's CPU time, garbage collection, network and disks";
            case "broken-link" -> "check the network between these brokers, and their advertised addresses";
            default -> "check that broker's disks, and restart it if they work";
        };
    }

    private static Optional<Sickness> worst(List<Sickness> sicknesses) {
        return sicknesses.stream().min(Comparator.comparing(Sickness::isOnProbation));
    }
}
