package io.lograft.cli.produce;

import io.lograft.cli.LineReader;
import java.io.IOException;

/** Cuts the input of {@code produce} into the texts of single records. */
interface ProduceInput {
    /**
     * Where a record begins.
     *
     * @param line counted from 1
     * @param element the record's number in a JSON array, counted from 1, or 0 outside an array
     */
    record Place(long line, long element) {
        boolean isBefore(Place other) {
            return line == other.line ? element < other.element : line < other.line;
        }

        @Override
        public String toString() {
            return "line " + line + (element == 0 ? "" : " (record " + element + " of the array)");
        }
    }

    /** Returns the next record's text, or null at the end of the input. */
    byte[] next() throws IOException;

    /** Returns the place of the record that was read last. */
    Place place();

    /** Returns the number of lines that have been read. */
    long lineCount();

    /** At the end of the input, returns the number of bytes of a record that was cut off. */
    int restBytes();

    /** The input in which each line is a record. */
    record Lines(LineReader lines) implements ProduceInput {
        @Override
        public byte[] next() throws IOException {
            return lines.next();
        }

        @Override
        public Place place() {
            return new Place(lines.count(), 0);
        }

        @Override
        public long lineCount() {
            return lines.count();
        }

        @Override
        public int restBytes() {
            return lines.restBytes();
        }
    }
}
