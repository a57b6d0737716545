package io.lograft.cli.diagnostics;

import io.lograft.cli.TextTable;
import io.lograft.client.Diagnostics;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Formats the traffic rates and identities of clients as table columns, for the CLI commands {@code client list} and
 * {@code cluster top}. Does no I/O.
 */
final class ClientTrafficTableFormatter {
    /** A client that is throttled for less than 1% of its time is not shown as throttled. */
    private static final double THROTTLED_MS_MIN = 10;

    private ClientTrafficTableFormatter() {}

    /** The rates come first, because names may be long. */
    static TextTable table(String... more) {
        Stream<String> shared =
                Stream.of("IN-KB/S", "OUT-KB/S", "REQUESTS/S", "THROTTLED", "USER", "CLIENT-ID", "PROTOCOL");
        return new TextTable(Stream.concat(shared, Stream.of(more)).toArray(String[]::new));
    }

    static Object[] row(Diagnostics.Who who, Diagnostics.Rates rates, Object... more) {
        Stream<Object> shared = Stream.of(
                kilobytes(rates.receivedBytes()),
                kilobytes(rates.sentBytes()),
                decimal(rates.requests()),
                rates.throttledMs() >= THROTTLED_MS_MIN ? "yes" : "no",
                who.user(),
                orDash(who.clientId()),
                who.protocol());
        return Stream.concat(shared, Stream.of(more)).toArray();
    }

    static String software(Diagnostics.Software software) {
        return orDash((software.name() + " " + software.version()).strip());
    }

    static String kilobytes(double bytes) {
        return decimal(bytes / 1_000);
    }

    static String decimal(double number) {
        return String.format(Locale.ROOT, "%,.1f", number);
    }

    private static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }
}
