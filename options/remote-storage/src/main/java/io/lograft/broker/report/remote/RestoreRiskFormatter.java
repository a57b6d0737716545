package io.lograft.broker.report.remote;

import io.lograft.client.RestoreAdmin;
import io.lograft.model.ShellCommand;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Formats the warnings about groups that may skip records after a restore, with the commands that rewind them. Pure.
 */
public final class RestoreRiskFormatter {
    /** A group at risk as JSON. */
    public record Risk(String name, boolean isQueue, String reason, String rewindCommand) {}

    private RestoreRiskFormatter() {}

    /** Two lines for each group. */
    public static List<String> lines(List<RestoreAdmin.GroupAtRisk> groups) {
        return groups.stream()
                .flatMap(group -> Stream.of(
                        "at risk: " + (group.isQueue() ? "queue " : "group ") + group.name()
                                + " may skip records whose output is lost, because " + group.reason()
                                + ". To rewind it:",
                        "  " + rewindCommand(group)))
                .toList();
    }

    public static List<Risk> json(List<RestoreAdmin.GroupAtRisk> groups) {
        return groups.stream()
                .map(group -> new Risk(group.name(), group.isQueue(), group.reason(), rewindCommand(group)))
                .toList();
    }

    private static String rewindCommand(RestoreAdmin.GroupAtRisk group) {
        ShellCommand reset = ShellCommand.lograft(group.isQueue() ? "queue reset" : "group reset-offsets")
                .argument(group.name());
        String offsets = group.rewindTo().entrySet().stream()
                .map(to -> to.getKey().topic() + ":" + to.getKey().partition() + "=" + to.getValue())
                .collect(Collectors.joining(","));
        return (offsets.isEmpty() ? reset.flag("--to-earliest") : reset.option("--to-offsets", offsets))
                .flag("--execute")
                .toString();
    }
}
