package io.lograft.broker.schema.format;

import java.io.Writer;

/**
 * A string writer that fails beyond a size limit, used for the JSON of decoded records. A few bytes can encode billions
 * of Avro nulls, so limiting the output limits the work.
 */
public final class BoundedStringWriter extends Writer {
    private final StringBuilder text = new StringBuilder();
    private final int charsMax;

    public BoundedStringWriter(int charsMax) {
        this.charsMax = charsMax;
    }

    @Override
    public void write(char[] chars, int from, int count) throws PayloadDecodeException {
        if (count > charsMax - text.length()) {
            throw new PayloadDecodeException("its JSON would have more than " + charsMax + " characters");
        }
        text.append(chars, from, count);
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}

    @Override
    public String toString() {
        return text.toString();
    }
}
