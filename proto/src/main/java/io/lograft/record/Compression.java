package io.lograft.record;

import io.lograft.record.codec.Codec;
import io.lograft.record.codec.GzipCodec;
import io.lograft.record.codec.Lz4Codec;
import io.lograft.record.codec.NoCodec;
import io.lograft.record.codec.SnappyCodec;
import io.lograft.record.codec.ZstdCodec;
import java.util.List;
import java.util.Optional;

/** The compression types of a record batch. Their ids are stored in bits 0 to 2 of its attributes. */
public enum Compression {
    NONE(0, "none", new NoCodec()),
    GZIP(1, "gzip", new GzipCodec()),
    SNAPPY(2, "snappy", new SnappyCodec()),
    LZ4(3, "lz4", new Lz4Codec()),
    ZSTD(4, "zstd", new ZstdCodec());

    private static final List<Compression> BY_BITS = List.of(values());

    private final int bits;
    private final String label;
    private final Codec codec;

    Compression(int bits, String label, Codec codec) {
        this.bits = bits;
        this.label = label;
        this.codec = codec;
    }

    /** The codec's number in the attributes of a batch. */
    public int bits() {
        return bits;
    }

    /** The codec's name in configuration and on the command line. */
    public String label() {
        return label;
    }

    /** Returns the lowest compression level. Codecs without levels have only 0. */
    public int levelMin() {
        return codec.levelMin();
    }

    /** Returns the highest compression level. */
    public int levelMax() {
        return codec.levelMax();
    }

    /** Returns the default compression level. */
    public int levelDefault() {
        return codec.levelDefault();
    }

    /** Returns whether the codec supports this compression level. */
    public boolean hasLevel(int level) {
        return level >= levelMin() && level <= levelMax();
    }

    /**
     * Returns why this process cannot use the codec, or empty if it can. The first call loads its native library, if
     * any.
     */
    public Optional<String> whyUnusable() {
        return codec.whyUnusable();
    }

    Codec codec() {
        return codec;
    }

    /** Returns the codec with this id, or empty if it is unknown. */
    public static Optional<Compression> forBits(int bits) {
        return bits >= 0 && bits < BY_BITS.size() ? Optional.of(BY_BITS.get(bits)) : Optional.empty();
    }

    /** Returns the codec with this name, ignoring case, or empty if it is unknown. */
    public static Optional<Compression> forLabel(String label) {
        return BY_BITS.stream().filter(c -> c.label.equalsIgnoreCase(label)).findFirst();
    }
}
