package io.lograft.testing;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Counts the objects that can be reached from one, as a measure of its heap that is the same in each run. An array or a
 * buffer also counts once for each eight elements. The JDK's containers are opened through their methods, and its other
 * classes count as one object.
 */
public final class ReachableObjects {
    private static final int ELEMENTS_PER_OBJECT = 8;

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Object> unopened = new ArrayDeque<>();
    private long count;

    private ReachableObjects() {}

    /** Does not look into the {@code skipped} objects, such as a test that a callback refers to. */
    public static long count(Object root, Object... skipped) {
        ReachableObjects walk = new ReachableObjects();
        Collections.addAll(walk.seen, skipped);
        walk.visit(root);
        while (!walk.unopened.isEmpty()) {
            walk.open(walk.unopened.remove());
        }
        return walk.count;
    }

    /** Each reference counts, so a list that repeats one object grows too. */
    private void visit(Object object) {
        if (object != null) {
            count++;
            if (seen.add(object)) {
                unopened.add(object);
            }
        }
    }

    private void open(Object object) {
        if (object.getClass().isArray()) {
            count += Array.getLength(object) / ELEMENTS_PER_OBJECT;
        }
        if (object instanceof Object[] array) {
            Arrays.stream(array).forEach(this::visit);
        } else if (isOfJdk(object.getClass())) {
            openContainer(object);
        } else if (!(object instanceof Enum<?>)) {
            openFields(object);
        }
    }

    private void openContainer(Object object) {
        if (object instanceof Map<?, ?> map) {
            map.keySet().forEach(this::visit);
            map.values().forEach(this::visit);
        } else if (object instanceof Collection<?> collection) {
            collection.forEach(this::visit);
        } else if (object instanceof Optional<?> optional) {
            optional.ifPresent(this::visit);
        } else if (object instanceof AtomicReference<?> reference) {
            visit(reference.get());
        } else if (object instanceof Map.Entry<?, ?> entry) {
            visit(entry.getKey());
            visit(entry.getValue());
        } else if (object instanceof ByteBuffer buffer) {
            count += buffer.capacity() / ELEMENTS_PER_OBJECT;
        } else if (object instanceof BitSet bits) {
            count += bits.size() / Long.SIZE;
        }
    }

    private void openFields(Object object) {
        for (Class<?> type = object.getClass(); !isOfJdk(type); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
                    visit(valueOf(field, object));
                }
            }
        }
    }

    private static Object valueOf(Field field, Object owner) {
        field.setAccessible(true);
        try {
            return field.get(owner);
        } catch (IllegalAccessException closed) {
            throw new IllegalStateException("cannot read " + field, closed);
        }
    }

    private static boolean isOfJdk(Class<?> type) {
        return type.getModule().isNamed();
    }
}
