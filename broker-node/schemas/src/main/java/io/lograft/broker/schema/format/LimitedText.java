package io.lograft.broker.schema.format;

import java.io.Writer;

/** Collects JSON up to a limit. A few bytes can stand for billions of Avro nulls, so the output bounds the work. */
public final class LimitedText extends Writer {
    private final StringBuilder text = new StringBuilder();
    private final int charsMax;

    public LimitedText(int charsMax) {
        this.charsMax = charsMax;
    }

    @Override
    public void write(char[] chars, int from, int count) throws DecodeException {
        if (count > charsMax - text.length()) {
            throw new DecodeException("its JSON would have more than " + charsMax + " characters");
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
