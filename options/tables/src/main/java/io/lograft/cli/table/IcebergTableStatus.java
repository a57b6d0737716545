package io.lograft.cli.table;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.report.Json;
import io.lograft.broker.text.JsonTrees;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The status of an Iceberg table, as reported by the worker that writes a topic to the table. The workers' consumer
 * group stores it as the metadata of the committed offset for partition 0, so that the status can be read even while
 * the table is unreachable.
 *
 * @param reason why the table does not advance; empty if it does
 * @param difference how and why the table may differ from the database's table that it copies; empty without a sign of that
 * @param errorRows the number of rows whose record could not be decoded
 */
public record IcebergTableStatus(
        String table,
        State state,
        String reason,
        String difference,
        long rows,
        long errorRows,
        Optional<Instant> lastCommit) {
    /** The error of the commands that find a table with a {@link #difference}. */
    public static final String DIFFERS_ERROR = "TABLE_DIFFERS";

    /** What ends each {@link #difference}. */
    public static final String CURE = "Have Debezium take a snapshot of the source table. If rows are left after all"
            + " of it is written, the source no longer has them, and table run --until-end --unconfirmed delete removes"
            + " them. If you know that the rows are right, give --unconfirmed keep instead";

    /** An offset's metadata may have 4,096 bytes, and JSON needs up to three for a character that it does not escape. */
    private static final int REASON_CHARS_MAX = 450;

    private static final int TABLE_CHARS_MAX = 200;
    private static final String MEMBER_PREFIX = "table:";
    private static final int MEMBER_CHARS_MAX = 249;

    public enum State {
        RUNNING,
        /** Something has failed, and the worker retries. */
        WAITING,
        /** A person has to act. */
        STOPPED,
        /** A job with {@code --until-end} has written all its records. */
        FINISHED,
        /** The table gets its records, but has a {@link IcebergTableStatus#difference}. Only the command shows this. */
        DIFFERS;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the status of a table that has not been read yet. */
    public static IcebergTableStatus unread(String table) {
        return new IcebergTableStatus(table, State.RUNNING, "", "", 0, 0, Optional.empty());
    }

    public IcebergTableStatus withState(State next, String why) {
        return new IcebergTableStatus(table, next, why, difference, rows, errorRows, lastCommit);
    }

    public IcebergTableStatus withDifference(String next) {
        return new IcebergTableStatus(table, state, reason, next, rows, errorRows, lastCommit);
    }

    public String encoded() {
        return Json.write(new IcebergTableStatus(
                cut(table, TABLE_CHARS_MAX),
                state,
                cut(reason, REASON_CHARS_MAX),
                cut(difference, REASON_CHARS_MAX),
                rows,
                errorRows,
                lastCommit));
    }

    private static String cut(String text, int charsMax) {
        String plain = text.replaceAll("[\\p{Cntrl}\\p{Zl}\\p{Zp}]", " ");
        return plain.length() > charsMax ? plain.substring(0, charsMax) + "…" : plain;
    }

    /** Parses an offset's metadata. Returns empty if another program wrote it, or the group's offsets were reset. */
    public static Optional<IcebergTableStatus> decode(String metadata) {
        try {
            ObjectNode json = JsonTrees.parseObject(metadata);
            if (!Stream.of("table", "state", "reason", "rows", "errorRows", "lastCommit")
                    .allMatch(json::has)) {
                return Optional.empty();
            }
            return Optional.of(new IcebergTableStatus(
                    JsonTrees.text(json.get("table")),
                    State.valueOf(JsonTrees.text(json.get("state")).toUpperCase(Locale.ROOT)),
                    JsonTrees.text(json.get("reason")),
                    json.has("difference") ? JsonTrees.text(json.get("difference")) : "",
                    JsonTrees.longOf(json.get("rows")),
                    JsonTrees.longOf(json.get("errorRows")),
                    Optional.of(json.get("lastCommit"))
                            .filter(time -> !time.isNull())
                            .map(time -> Instant.ofEpochMilli(JsonTrees.longOf(time)))));
        } catch (IllegalArgumentException foreign) {
            return Optional.empty();
        }
    }

    /**
     * Returns a worker's client id, which lists as many of its topics as fit, because a deleted topic has no offset to
     * carry a status.
     */
    public static String clientIdFor(Collection<String> topics) {
        String all = MEMBER_PREFIX + String.join(",", topics) + ",";
        return all.substring(0, Math.max(MEMBER_PREFIX.length(), all.lastIndexOf(',', MEMBER_CHARS_MAX)));
    }

    static List<String> topicsIn(String clientId) {
        return clientId.startsWith(MEMBER_PREFIX) && !clientId.equals(MEMBER_PREFIX)
                ? List.of(clientId.substring(MEMBER_PREFIX.length()).split(",", -1))
                : List.of();
    }
}
