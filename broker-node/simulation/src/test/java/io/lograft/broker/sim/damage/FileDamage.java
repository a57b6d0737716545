package io.lograft.broker.sim.damage;

import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.sim.world.SimWorld;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;

/** Damage to the bytes of one file from {@code position} to below {@code endPosition}. Only a flip uses {@code bit}. */
record FileDamage(Kind kind, String path, int position, int endPosition, int bit) {
    private static final int ZEROS_MAX = 512;

    enum Kind {
        FLIP,
        ZEROS,
        CUT,
        DELETION,
        UNREADABLE
    }

    static FileDamage draw(SimWorld world, String path, int size) {
        Kind kind = world.chance(0.25) ? Kind.FLIP : Kind.values()[world.between(0, Kind.values().length - 1)];
        int position = world.between(0, size - 1);
        return switch (kind) {
            case FLIP -> new FileDamage(kind, path, position, position + 1, world.between(0, 7));
            case ZEROS ->
                new FileDamage(kind, path, position, Math.min(size, position + world.between(1, ZEROS_MAX)), 0);
            case CUT -> new FileDamage(kind, path, position, size, 0);
            case DELETION, UNREADABLE -> new FileDamage(kind, path, 0, size, 0);
        };
    }

    static FileDamage deletion(String path) {
        return new FileDamage(Kind.DELETION, path, 0, Integer.MAX_VALUE, 0);
    }

    boolean keepsSize() {
        return kind == Kind.FLIP || kind == Kind.ZEROS;
    }

    boolean hits(StoredBatch batch) {
        return position < batch.endPosition() && batch.position() < endPosition;
    }

    /** Returns what can be read of a file with this content after the damage. */
    byte[] resultOf(byte[] content) {
        byte[] result = Arrays.copyOf(content, keepsSize() ? content.length : position);
        if (kind == Kind.FLIP) {
            result[position] ^= (byte) (1 << bit);
        } else if (kind == Kind.ZEROS) {
            Arrays.fill(result, position, endPosition, (byte) 0);
        }
        return result;
    }

    void applyTo(FaultyFileStore files, byte[] content) throws IOException {
        switch (kind) {
            case FLIP -> files.flipBit(path, position, bit);
            case ZEROS -> {
                for (int one : BitSet.valueOf(Arrays.copyOfRange(content, position, endPosition)).stream()
                        .toArray()) {
                    files.flipBit(path, position + one / Byte.SIZE, one % Byte.SIZE);
                }
            }
            case CUT -> files.cut(path, position);
            case UNREADABLE -> files.failReads(path);
            case DELETION -> {
                // A real broker closes idle files, so it does not keep the bytes of a deleted one.
                files.cut(path, 0);
                files.delete(path);
                files.syncDirectory(path.substring(0, Math.max(0, path.lastIndexOf('/'))));
            }
        }
    }
}
