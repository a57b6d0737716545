package io.lograft.broker.console;

import com.google.protobuf.ByteString;
import io.lograft.broker.http.QueryParameters;
import io.lograft.model.ConcurrentCalls;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/**
 * The URL and form parameters of a web console request, with filtering and paging of lists. A malformed parameter
 * causes an IllegalArgumentException that names it.
 */
public record ConsoleQueryParameters(Map<String, String> values) {
    private static final int PAGE_ROWS = 50;

    /** Parses the part of a URL behind the question mark, or the body of a form. */
    static ConsoleQueryParameters parse(String raw) {
        Map<String, String> values = new HashMap<>();
        QueryParameters.parse(ByteString.copyFromUtf8(raw))
                .values()
                .forEach((name, all) -> values.put(name, all.getLast().toStringUtf8()));
        return new ConsoleQueryParameters(values);
    }

    /** Returns a parameter, or an empty string if it is missing. */
    public String text(String name) {
        return values.getOrDefault(name, "");
    }

    public String required(String name) {
        if (text(name).isBlank()) {
            throw new IllegalArgumentException(name + " is missing");
        }
        return text(name);
    }

    /** Returns a positive integer parameter, or the default if it is missing. */
    public int count(String name, int otherwise) {
        long count = number(name, 1);
        if (count < 1 || count > Integer.MAX_VALUE) {
            throw new IllegalArgumentException(name + " is " + count + ", not between 1 and " + Integer.MAX_VALUE);
        }
        return text(name).isEmpty() ? otherwise : (int) count;
    }

    /** The number of a broker or a partition. */
    int id(String name) {
        long id = number(name);
        if (id < 0 || id > Integer.MAX_VALUE) {
            throw new IllegalArgumentException(name + " is " + id + ", not between 0 and " + Integer.MAX_VALUE);
        }
        return (int) id;
    }

    /** Lines such as {@code name=value}. Empty lines are ignored. */
    public List<Map.Entry<String, String>> pairs(String name) {
        return text(name)
                .lines()
                .filter(line -> !line.isBlank())
                .map(line -> {
                    int equals = line.indexOf('=');
                    if (equals < 1) {
                        throw new IllegalArgumentException(name + " has the line '" + line + "', not name=value");
                    }
                    return Map.entry(line.substring(0, equals).strip(), line.substring(equals + 1));
                })
                .toList();
    }

    public long number(String name) {
        try {
            return Long.parseLong(text(name).strip());
        } catch (NumberFormatException wrong) {
            throw new IllegalArgumentException(name + " is '" + text(name) + "', not a whole number", wrong);
        }
    }

    long number(String name, long otherwise) {
        return text(name).isEmpty() ? otherwise : number(name);
    }

    /** Returns whether a name contains the parameter "filter", ignoring case. */
    public boolean matchesFilter(String name) {
        return name.toLowerCase(Locale.ROOT).contains(text("filter").toLowerCase(Locale.ROOT));
    }

    /** One page of a list, with the number of rows and of pages in all. */
    public record Paged<R>(int total, int page, int pages, List<R> rows) {}

    /** The page that is asked for. */
    public <T, R> Paged<R> page(List<T> all, Function<T, R> row) {
        return new Paged<>(
                all.size(),
                pageOf(all),
                pages(all),
                onPage(all).stream().map(row).toList());
    }

    /** The page that is asked for, whose rows each take a blocking call. */
    public <T, R> Paged<R> pageOfCalls(List<T> all, Function<T, R> row) {
        return new Paged<>(all.size(), pageOf(all), pages(all), ConcurrentCalls.map(onPage(all), row));
    }

    <T> List<T> onPage(List<T> all) {
        int from = (pageOf(all) - 1) * PAGE_ROWS;
        return all.subList(from, Math.min(all.size(), from + PAGE_ROWS));
    }

    private int pageOf(List<?> all) {
        return Math.clamp(number("page", 1), 1, pages(all));
    }

    private static int pages(List<?> all) {
        return Math.max(1, Math.ceilDiv(all.size(), PAGE_ROWS));
    }
}
