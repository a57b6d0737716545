package io.lograft.broker.report;

import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;

/** Writes plain values as JSON on one line, without reflection, so that it costs nothing at start. */
public final class Json {
    /** Valid JSON text, which is written as it is. */
    public record Verbatim(String text) {}

    private Json() {}

    /** An object from alternating names and values, in this order. */
    public static Map<String, Object> object(Object... namesAndValues) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            object.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return object;
    }

    /** JSON text of a value; throws IllegalArgumentException for a type that JSON has no form for. */
    public static String write(Object value) {
        StringWriter text = new StringWriter();
        try {
            JsonWriter writer = new JsonWriter(text);
            writer.setSerializeNulls(true);
            write(value, writer);
            writer.flush();
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory failed", e);
        }
        return text.toString();
    }

    private static void write(Object value, JsonWriter writer) throws IOException {
        switch (value) {
            case null -> writer.nullValue();
            case Map<?, ?> map -> {
                writer.beginObject();
                for (Map.Entry<?, ?> entry : map.entrySet()) {
                    writer.name(String.valueOf(entry.getKey()));
                    write(entry.getValue(), writer);
                }
                writer.endObject();
            }
            case Iterable<?> list -> {
                writer.beginArray();
                for (Object element : list) {
                    write(element, writer);
                }
                writer.endArray();
            }
            case Verbatim json -> writer.jsonValue(json.text());
            case Number number -> writer.value(number);
            case Boolean bool -> writer.value(bool);
            case CharSequence text -> writer.value(text.toString());
            case Enum<?> constant -> writer.value(constant.toString());
            default -> throw new IllegalArgumentException("no JSON form for " + value.getClass());
        }
    }
}
