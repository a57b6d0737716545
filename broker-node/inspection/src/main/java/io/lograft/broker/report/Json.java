package io.lograft.broker.report;

import com.fasterxml.jackson.core.JsonGenerator;
import io.lograft.broker.text.JsonText;
import io.lograft.model.TopicId;
import java.io.IOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Writes the structured output (documents) of the CLI, the web console and {@code log dump} as JSON on one line.
 *
 * <p>A document is a Java record. Its components are the fields, with their names and in their order, so renaming a
 * component breaks the scripts that read it. A value that may be null is an {@code Optional}. An {@code Instant} and a
 * {@code Duration} are written as milliseconds, and a {@link TopicId} and an enum as text. A map is for names that are
 * data, such as settings.
 */
public final class Json {
    private static final ClassValue<List<Component>> COMPONENTS = new ClassValue<>() {
        @Override
        protected List<Component> computeValue(Class<?> type) {
            return Stream.of(type.getRecordComponents())
                    .filter(component -> !component.isAnnotationPresent(Hidden.class))
                    .map(Component::of)
                    .toList();
        }
    };

    /** The fields of this record or map stand among those of the enclosing record. An empty Optional adds none. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    public @interface Flat {}

    /** The field is left out, instead of being null, if its Optional is empty. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    public @interface IfPresent {}

    /** The component is not written. It is for other readers of the record, such as the Kafka-compatible tools. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    public @interface Hidden {}

    /** Valid JSON text, which is written as it is. */
    public record Verbatim(String text) {}

    /** A field as it is written. The value is null for an empty Optional. */
    public record Field(String name, Object value) {}

    private record Component(Method accessor, boolean isFlat, boolean isOptional) {
        static Component of(RecordComponent component) {
            // Most documents are private to their command or page.
            component.getAccessor().setAccessible(true);
            return new Component(
                    component.getAccessor(),
                    component.isAnnotationPresent(Flat.class),
                    component.isAnnotationPresent(IfPresent.class));
        }

        Object valueIn(Object document) {
            try {
                return plain(accessor.invoke(document));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot read " + accessor, e);
            }
        }
    }

    private Json() {}

    /** JSON text of a value; throws IllegalArgumentException for a type that JSON has no form for. */
    public static String write(Object value) {
        return JsonText.write(writer -> write(value, writer));
    }

    private static void write(Object value, JsonGenerator writer) throws IOException {
        switch (value) {
            case null -> writer.writeNull();
            case Verbatim json -> writer.writeRawValue(json.text());
            case Number number -> writer.writeNumber(finite(number).toString());
            case Boolean bool -> writer.writeBoolean(bool);
            case CharSequence text -> writer.writeString(text.toString());
            case Collection<?> list -> {
                writer.writeStartArray();
                for (Object element : list) {
                    write(plain(element), writer);
                }
                writer.writeEndArray();
            }
            default -> {
                writer.writeStartObject();
                for (Field field : fields(value)) {
                    writer.writeFieldName(field.name());
                    write(field.value(), writer);
                }
                writer.writeEndObject();
            }
        }
    }

    private static Number finite(Number number) {
        if ((number instanceof Double || number instanceof Float) && !Double.isFinite(number.doubleValue())) {
            throw new IllegalArgumentException("no JSON form for " + number);
        }
        return number;
    }

    /** The fields of a record or a map, for the forms of a document that people read. */
    public static List<Field> fields(Object document) {
        List<Field> fields = new ArrayList<>();
        if (document instanceof Map<?, ?> map) {
            map.forEach((name, value) -> fields.add(new Field(String.valueOf(name), plain(value))));
            return fields;
        }
        if (!(document instanceof Record)) {
            throw new IllegalArgumentException("no JSON form for " + document.getClass());
        }
        for (Component component : COMPONENTS.get(document.getClass())) {
            Object value = component.valueIn(document);
            if (component.isFlat()) {
                fields.addAll(value == null ? List.of() : fields(value));
            } else if (value != null || !component.isOptional()) {
                fields.add(new Field(component.accessor().getName(), value));
            }
        }
        return fields;
    }

    private static Object plain(Object value) {
        return switch (value) {
            case Optional<?> optional -> plain(optional.orElse(null));
            case OptionalLong number -> number.isPresent() ? number.getAsLong() : null;
            case Instant time -> time.toEpochMilli();
            case Duration span -> span.toMillis();
            case TopicId id -> id.toString();
            case Enum<?> constant -> constant.toString();
            case null, default -> value;
        };
    }
}
