package io.lograft.it.table;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Draws the statements that change PostgreSQL's table "customers". It begins with a large value of each type. */
final class RandomPostgresTable {
    /**
     * A type of column.
     *
     * @param value an expression for a value, in which {@code ?} is a number that makes it differ
     * @param text prints the column {@code ?} as the reader of the Iceberg table does
     */
    private record Type(String name, String value, String text) {
        static Type of(String name, String value) {
            return new Type(name, "(" + value + ")::" + name, "?");
        }

        /** In the element, {@code g} differs from element to element. */
        static Type arrayOf(String name, String element) {
            return new Type(
                    name + "[]",
                    "ARRAY(SELECT (" + element + ")::" + name + " FROM generate_series(?, ? + 63) AS g)",
                    "array_to_string(?, ',')");
        }
    }

    private static final String LONG_TEXT = "repeat(md5((?)::text), 8)";
    private static final String SHORT_TEXT = "md5(g::text)";
    private static final Type INT = Type.of("int", "?");
    private static final Type TEXT = Type.of("text", LONG_TEXT);

    /** The types that PostgreSQL can store outside their row, and that Debezium sends. */
    private static final List<Type> LARGE_TYPES = List.of(
            TEXT,
            Type.of("varchar(300)", LONG_TEXT),
            Type.of("char(256)", LONG_TEXT),
            Type.of("citext", LONG_TEXT),
            Type.of("json", "to_json(" + LONG_TEXT + ")"),
            Type.of("jsonb", "jsonb_build_object('a', " + LONG_TEXT + ")"),
            Type.of("xml", "xmlelement(name p, " + LONG_TEXT + ")"),
            Type.of("ltree", "repeat(md5((?)::text) || '.', 8) || 'end'"),
            Type.of("tsvector", LONG_TEXT),
            new Type("bytea", LONG_TEXT + "::bytea", "encode(?, 'hex')"),
            new Type("hstore", "hstore('a', " + LONG_TEXT + ")", "'{\"a\":\"' || (? -> 'a') || '\"}'"),
            new Type("varbit", "repeat('11111111', 200 + (?) % 50)::varbit", "repeat('ff', length(?) / 8)"),
            Type.arrayOf("boolean", "g % 3 = 0"),
            Type.arrayOf("smallint", "g % 30000"),
            Type.arrayOf("int", "g"),
            Type.arrayOf("bigint", "g * 5000000000"),
            Type.arrayOf("real", "g + 0.5"),
            Type.arrayOf("float8", "g + 0.25"),
            Type.arrayOf("numeric(12, 2)", "g / 7.0"),
            new Type(
                    "numeric[]",
                    Type.arrayOf("numeric", "g + 0.125").value(),
                    "array_to_string(?::numeric(38, 18)[], ',')"),
            Type.arrayOf("text", SHORT_TEXT),
            Type.arrayOf("varchar(40)", SHORT_TEXT),
            Type.arrayOf("char(32)", SHORT_TEXT),
            Type.arrayOf("uuid", SHORT_TEXT),
            Type.arrayOf("json", "to_json(" + SHORT_TEXT + ")"),
            Type.arrayOf("jsonb", "to_jsonb(" + SHORT_TEXT + ")"),
            Type.arrayOf("inet", "inet '10.0.0.0' + g"),
            Type.arrayOf("macaddr", "left(" + SHORT_TEXT + ", 12)"),
            Type.arrayOf("int4range", "int4range(g, g + 2)"),
            Type.arrayOf("date", "date '2000-01-01' + g"),
            Type.arrayOf("time", "time '00:00' + g * interval '1 s'"),
            Type.arrayOf("timestamp", "timestamp '2000-01-01' + g * interval '1 s'"),
            Type.arrayOf("timestamptz", "timestamptz '2000-01-01' + g * interval '1 s'"));

    private final Random random;
    private final Map<String, Type> columns = new LinkedHashMap<>();
    private final List<Integer> ids = new ArrayList<>();
    private int lastId;
    private int nameCount;

    RandomPostgresTable(Random random) {
        this.random = random;
    }

    /** Returns the present columns, each with the expression that prints it. */
    Map<String, String> expressions() {
        Map<String, String> all = new LinkedHashMap<>();
        all.put("id", "id");
        all.put("n", "n");
        columns.forEach((name, type) -> all.put(name, type.text().replace("?", name)));
        return all;
    }

    /** With the small target, PostgreSQL stores each large value outside its row. */
    String create() {
        return "CREATE EXTENSION citext; CREATE EXTENSION hstore; CREATE EXTENSION ltree;"
                + " CREATE TABLE customers (id int PRIMARY KEY, n int) WITH (toast_tuple_target = 128);"
                + LARGE_TYPES.stream().map(type -> add(newName(), type)).collect(Collectors.joining())
                + insert(6);
    }

    String changeRows() {
        return switch (random.nextInt(8)) {
            case 0 -> insert(1 + random.nextInt(2));
            case 1 -> deleteSome();
            case 2 -> {
                String column = anyColumn();
                yield "UPDATE customers SET " + column + " = "
                        + (random.nextInt(3) == 0 ? "NULL" : valueOf(columns.get(column))) + " WHERE id = " + anyId()
                        + ";";
            }
            case 3 -> {
                int at = random.nextInt(ids.size());
                yield move(ids.set(at, ++lastId), lastId);
            }
            case 4 -> exchangeKeys();
            case 5 -> random.nextInt(4) == 0 ? reload() : touch();
            default -> touch();
        };
    }

    /** Each change is followed by an update, without which Debezium would send nothing. */
    String changeColumns() {
        String column = anyColumn();
        Type large = LARGE_TYPES.get(random.nextInt(LARGE_TYPES.size()));
        String statements = switch (random.nextInt(7)) {
            case 0 -> add(newName(), large);
            case 1 -> addWithDefault(newName());
            case 2 -> drop(column);
            case 3 -> rename(column, newName());
            case 4 -> retype(column);
            case 5 -> drop(column) + touch() + add(column, large);
            default -> replace(column);
        };
        return statements + touch();
    }

    String deleteSome() {
        return ids.size() < 4
                ? insert(2)
                : "DELETE FROM customers WHERE id = " + ids.remove(/* index */ random.nextInt(ids.size())) + ";";
    }

    /** Updates a small column, so that the large ones are unchanged. */
    String touch() {
        return "UPDATE customers SET n = n + 1 WHERE id IN (" + anyId() + ", " + anyId() + ");";
    }

    private String insert(int count) {
        IntStream.range(0, count).forEach(each -> ids.add(++lastId));
        return "INSERT INTO customers (id, n, " + String.join(", ", columns.keySet()) + ") SELECT id, 0, "
                + columns.values().stream().map(this::valueOf).collect(Collectors.joining(", "))
                + " FROM generate_series(" + (lastId - count + 1) + ", " + lastId + ") AS id;";
    }

    private String reload() {
        ids.clear();
        lastId = 0;
        return "TRUNCATE customers;" + insert(5);
    }

    private String exchangeKeys() {
        Collections.shuffle(ids, random);
        return move(ids.get(0), 0) + move(ids.get(1), ids.get(0)) + move(0, ids.get(1));
    }

    private static String move(int from, int to) {
        return "UPDATE customers SET id = " + to + " WHERE id = " + from + ";";
    }

    private String add(String name, Type type) {
        columns.put(name, type);
        String storage = type.equals(INT) ? "" : "ALTER TABLE customers ALTER " + name + " SET STORAGE EXTERNAL;";
        return "ALTER TABLE customers ADD " + name + " " + type.name() + ";" + storage;
    }

    /** The default is dropped at once, as Django does, so no schema shows it. */
    private String addWithDefault(String name) {
        columns.put(name, INT);
        return "ALTER TABLE customers ADD " + name + " int DEFAULT 7; ALTER TABLE customers ALTER " + name
                + " DROP DEFAULT;";
    }

    private String drop(String name) {
        columns.remove(name);
        return "ALTER TABLE customers DROP " + name + ";";
    }

    private String rename(String from, String to) {
        columns.put(to, columns.remove(from));
        return "ALTER TABLE customers RENAME " + from + " TO " + to + ";";
    }

    private String retype(String name) {
        Type type = columns.get(name).equals(INT) ? TEXT : INT;
        columns.put(name, type);
        return "ALTER TABLE customers ALTER " + name + " TYPE " + type.name() + " USING id * 3;";
    }

    private String replace(String name) {
        Type type = columns.get(name);
        String next = newName();
        return add(next, type) + "UPDATE customers SET " + next + " = " + valueOf(type) + ";" + drop(name)
                + rename(next, name);
    }

    private String valueOf(Type type) {
        return type.value().replace("?", "id + " + random.nextInt(10_000));
    }

    private String newName() {
        return "c" + ++nameCount;
    }

    private String anyColumn() {
        return List.copyOf(columns.keySet()).get(random.nextInt(columns.size()));
    }

    private int anyId() {
        return ids.get(random.nextInt(ids.size()));
    }
}
