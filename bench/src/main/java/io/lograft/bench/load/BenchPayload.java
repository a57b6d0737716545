package io.lograft.bench.load;

import java.nio.charset.StandardCharsets;
import java.util.Random;

/**
 * The record values that benchmarks produce: JSON orders, which compress like text. No batch contains the same one
 * twice.
 */
public final class BenchPayload {
    private static final int TOTAL_BYTES = 4 << 20;

    public static final BenchPayload KIB = orders(1024);
    public static final BenchPayload SMALL = orders(200);

    private final byte[][] values;

    private BenchPayload(byte[][] values) {
        this.values = values;
    }

    public static BenchPayload repeating(byte[] value) {
        return new BenchPayload(new byte[][] {value});
    }

    /** Returns values of this size that are valid JSON, and have no line break. */
    public static BenchPayload json(int sizeBytes) {
        BenchPayload payload = orders(sizeBytes);
        for (int i = 0; i < payload.values.length; i++) {
            String text = new String(payload.values[i], 0, sizeBytes - 11, StandardCharsets.UTF_8);
            payload.values[i] = ("{\"note\":\"" + text.replace('"', '\'') + "\"}").getBytes(StandardCharsets.UTF_8);
        }
        return payload;
    }

    private static BenchPayload orders(int sizeBytes) {
        Random random = new Random(1);
        byte[][] values = new byte[TOTAL_BYTES / sizeBytes][];
        for (int i = 0; i < values.length; i++) {
            StringBuilder text = new StringBuilder("{\"order\":" + random.nextInt(1_000_000_000) + ",\"items\":[");
            while (text.length() < sizeBytes) {
                text.append("{\"sku\":\"s-")
                        .append(random.nextInt(1_000_000))
                        .append("\",\"currency\":\"EUR\",\"cents\":")
                        .append(random.nextInt(10_000))
                        .append("},");
            }
            values[i] = text.substring(0, sizeBytes).getBytes(StandardCharsets.UTF_8);
        }
        return new BenchPayload(values);
    }

    /** Returns the value for a record number. The caller must not modify it. */
    public byte[] value(long number) {
        return values[(int) (number % values.length)];
    }
}
