package io.lograft.cli.probe;

import io.lograft.broker.report.Json;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The result of a probe: a matrix with a row for each listener of each broker, and a column for each leader. Pure.
 *
 * @param error why the probe's topic could not be created, kept or deleted
 * @param notes what was not probed, and why
 */
public record ProbeReport(
        List<Integer> leaders,
        List<Row> rows,
        List<Service> services,
        @Json.IfPresent Optional<String> error,
        List<String> notes) {
    private static final int TROUBLES_MAX = 5;

    /**
     * One listener of one broker.
     *
     * @param address empty if none of the broker's addresses leads to it
     * @param error why the listener was not reached; it has no cells then
     */
    public record Row(
            String listener,
            int brokerId,
            Optional<String> address,
            @Json.IfPresent Optional<String> error,
            List<Cell> cells) {
        private Stream<String> failures() {
            String place = listener + " through broker " + brokerId
                    + address.map(known -> " at " + known).orElse("");
            return Stream.concat(
                    error.map(cause -> place + ": " + cause).stream(),
                    cells.stream()
                            .flatMap(
                                    cell -> cell
                                            .error()
                                            .map(cause -> place + " to leader " + cell.leaderId() + ": " + cause)
                                            .stream()));
        }

        private String textFor(int leaderId) {
            return cells.stream()
                    .filter(cell -> cell.leaderId() == leaderId)
                    .findFirst()
                    .map(Cell::text)
                    .orElse(error.isPresent() ? "FAILED" : "-");
        }
    }

    /** Something besides records that clients need, and why it has not answered. */
    public record Service(String name, @Json.IfPresent Optional<String> error) {}

    /** The latencies of a write and a read, or why one of them has failed. */
    public record Cell(
            int leaderId,
            @Json.IfPresent Optional<Double> writeMs,
            @Json.IfPresent Optional<Double> readMs,
            @Json.IfPresent Optional<String> error) {
        static Cell served(int leaderId, long writeNs, long readNs) {
            return new Cell(leaderId, Optional.of(ms(writeNs)), Optional.of(ms(readNs)), Optional.empty());
        }

        static Cell failed(int leaderId, String error) {
            return new Cell(leaderId, Optional.empty(), Optional.empty(), Optional.of(error));
        }

        private static double ms(long ns) {
            return Math.round(ns / 1e5) / 10.0;
        }

        private String text() {
            return error.isPresent()
                    ? "FAILED"
                    : String.format(Locale.ROOT, "%.1f / %.1f", writeMs.orElseThrow(), readMs.orElseThrow());
        }
    }

    /** Returns the first few failures, each with its place and its cause. It is empty if the probe has passed. */
    public List<String> troubles() {
        List<String> failures = failures();
        List<String> troubles = new ArrayList<>();
        failures.stream().limit(TROUBLES_MAX).forEach(failure -> troubles.add("probe: " + failure));
        if (failures.size() > TROUBLES_MAX) {
            troubles.add("probe: " + (failures.size() - TROUBLES_MAX) + " more failures");
        }
        return troubles;
    }

    private List<String> failures() {
        return Stream.of(
                        error.stream(),
                        rows.stream().flatMap(Row::failures),
                        services.stream()
                                .flatMap(service ->
                                        service.error().map(cause -> service.name() + ": " + cause).stream()))
                .flatMap(each -> each)
                .toList();
    }

    /** Prints the matrix, all failures and the notes. */
    public void print(CommandOutputStream out) {
        if (!rows.isEmpty()) {
            TextTable table = new TextTable(Stream.concat(
                            Stream.of("LISTENER", "BROKER", "ADDRESS"),
                            leaders.stream().map(id -> "LEADER " + id))
                    .toArray(String[]::new));
            rows.forEach(row -> table.row(Stream.concat(
                            Stream.of(
                                    row.listener(),
                                    String.valueOf(row.brokerId()),
                                    row.address().orElse("-")),
                            leaders.stream().map(row::textFor))
                    .toArray()));
            out.println("milliseconds to write / read a record:");
            out.print(table);
        }
        services.stream()
                .filter(service -> service.error().isEmpty())
                .forEach(service -> out.println("answered: " + service.name()));
        failures().forEach(failure -> out.println("failed: " + failure));
        notes.forEach(note -> out.println("note: " + note));
    }
}
