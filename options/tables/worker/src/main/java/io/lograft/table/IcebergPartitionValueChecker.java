package io.lograft.table;

import java.math.BigDecimal;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.iceberg.PartitionField;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.transforms.Transform;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.DateTimeUtil;

/**
 * Clears the fields of a row whose partition values are beyond their types. {@code truncate} rounds the least numbers
 * down, and {@code hour} counts in 32 bits. Iceberg would refuse the commit, or put the row where no query looks for it.
 */
final class IcebergPartitionValueChecker {
    private static final long HOUR_MICROS = 3_600_000_000L;

    private record Check(List<String> path, Predicate<Object> fits) {}

    private final List<Check> checks = new ArrayList<>();

    /** The rows have this schema. */
    IcebergPartitionValueChecker(PartitionSpec spec, Schema schema) {
        Map<Integer, Integer> parents = TypeUtil.indexParents(schema.asStruct());
        for (PartitionField field : spec.fields()) {
            ruleOf(field.transform(), schema.findType(field.sourceId())).ifPresent(fits -> {
                List<String> path = new ArrayList<>();
                for (Integer step = field.sourceId(); step != null; step = parents.get(step)) {
                    path.addFirst(schema.findField(step).name());
                }
                checks.add(new Check(path, fits));
            });
        }
    }

    private static Optional<Predicate<Object>> ruleOf(Transform<?, ?> transform, Type type) {
        if (transform.toString().equals("hour")) {
            return Optional.of(IcebergPartitionValueChecker::hasHour);
        }
        if (type == null || !transform.toString().startsWith("truncate")) {
            return Optional.empty();
        }
        @SuppressWarnings("unchecked") // It takes and returns values of the column's type.
        Function<Object, Object> truncate = ((Transform<Object, Object>) transform).bind(type);
        if (type instanceof Types.DecimalType decimal) {
            return Optional.of(value -> ((BigDecimal) truncate.apply(value)).precision() <= decimal.precision());
        }
        return Optional.of(value -> !(value instanceof Number number)
                || ((Number) truncate.apply(value)).longValue() <= number.longValue());
    }

    private static boolean hasHour(Object time) {
        long micros = time instanceof OffsetDateTime instant
                ? DateTimeUtil.microsFromTimestamptz(instant)
                : DateTimeUtil.microsFromTimestamp((LocalDateTime) time);
        long hours = Math.floorDiv(micros, HOUR_MICROS);
        return hours >= Integer.MIN_VALUE && hours <= Integer.MAX_VALUE;
    }

    /** Adds an error for each field that it clears. */
    void clearMisfits(Record row, List<String> errors) {
        for (Check check : checks) {
            Record parent = null;
            Object value = row;
            for (String name : check.path()) {
                parent = (Record) value;
                value = parent == null ? null : parent.getField(name);
            }
            if (value != null && !check.fits().test(value)) {
                parent.setField(check.path().getLast(), null);
                errors.add(value + " has no partition value, in field '" + String.join(".", check.path()) + "'");
            }
        }
    }
}
