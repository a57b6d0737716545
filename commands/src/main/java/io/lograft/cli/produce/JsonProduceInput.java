package io.lograft.cli.produce;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.async.ByteArrayFeeder;
import io.lograft.broker.text.JsonText;
import io.lograft.cli.LineReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.function.BooleanSupplier;

/**
 * Finds the records in the input of {@code produce --input json}. A record is an object that stands alone, or is an
 * element of an array. Not thread-safe.
 *
 * <p>It keeps only the current record. So an array may have any size, and a record is sent as soon as it has been typed.
 * It feeds Jackson's non-blocking parser, which reads only UTF-8, and can continue if bytes arrive after a signal.
 */
final class JsonProduceInput implements ProduceInput {
    private static final JsonFactory FACTORY = JsonText.factory(JsonText.DEPTH_MAX);

    private final InputStream in;
    private final BooleanSupplier isCutOff;
    private final JsonParser json;
    private final byte[] buffer = new byte[64 << 10];
    private int end;

    /** The current record's bytes before {@link #keptEnd}, which is a position in the buffer. */
    private final ByteArrayOutputStream record = new ByteArrayOutputStream();

    private int keptEnd;

    /** How many brackets of the current record are open. It is 0 between records. */
    private int depth;

    private boolean isInArray;
    private boolean hasEnded;
    private Place place = new Place(0, 0);
    private long elementCount;
    private long line = 1;

    /** If {@code isCutOff} is true at the end of the input, an unfinished record is dropped without an error. */
    JsonProduceInput(InputStream in, BooleanSupplier isCutOff) {
        this.in = in;
        this.isCutOff = isCutOff;
        try {
            this.json = FACTORY.createNonBlockingByteArrayParser();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    @Override
    public byte[] next() throws IOException {
        try {
            while (!hasEnded) {
                JsonToken token = json.nextToken();
                if (token == JsonToken.NOT_AVAILABLE) {
                    if (!feed()) {
                        return null;
                    }
                } else if (token == null) {
                    hasEnded = true;
                } else if (depth == 0) {
                    betweenRecords(token);
                } else if (token.isStructStart()) {
                    depth++;
                } else if (token.isStructEnd() && --depth == 0) {
                    keepUpTo(position());
                    byte[] complete = record.toByteArray();
                    record.reset();
                    return complete;
                }
            }
            return null;
        } catch (JsonProcessingException mistake) {
            throw describe(mistake);
        }
    }

    /** Gives the parser the next bytes, or tells it of the end. Returns false if a signal has cut off the input. */
    private boolean feed() throws IOException {
        ByteArrayFeeder feeder = (ByteArrayFeeder) json.getNonBlockingInputFeeder();
        if (depth > 0) {
            keepUpTo(end);
        }
        int count = in.read(buffer, 0, buffer.length);
        if (count >= 0) {
            keptEnd = 0;
            end = count;
            feeder.feedInput(buffer, 0, count);
        } else if (isCutOff.getAsBoolean()) {
            return false;
        } else if (depth > 0) {
            throw new JsonSyntaxException(place + ": the input ends inside this record");
        } else if (isInArray) {
            throw new JsonSyntaxException("line " + lineCount() + ": the input ends before the ']' of the array");
        } else {
            feeder.endOfInput();
        }
        return true;
    }

    private void betweenRecords(JsonToken token) throws IOException {
        if (token == JsonToken.START_OBJECT) {
            depth = 1;
            keptEnd = position() - 1;
            place = new Place(lineOf(json.currentLocation()), isInArray ? ++elementCount : 0);
        } else if (token == (isInArray ? JsonToken.END_ARRAY : JsonToken.START_ARRAY)) {
            isInArray = !isInArray;
            elementCount = 0;
        } else {
            throw new JsonParseException(json, "expected a record like {\"key\":\"a\",\"value\":\"1\"}");
        }
    }

    /** Returns the position in the buffer up to which the parser has read. It keeps the bytes that it counts here. */
    private int position() throws IOException {
        return end - json.releaseBuffered(OutputStream.nullOutputStream());
    }

    private void keepUpTo(int position) throws JsonSyntaxException {
        record.write(buffer, keptEnd, position - keptEnd);
        keptEnd = position;
        if (record.size() > LineReader.LINE_BYTES_MAX) {
            throw new JsonSyntaxException(
                    place + ": the record is longer than " + LineReader.LINE_BYTES_MAX + " bytes");
        }
    }

    private JsonSyntaxException describe(JsonProcessingException mistake) throws IOException {
        long atLine = lineOf(JsonText.placeOf(mistake, json));
        int position = position();
        boolean isAscii = position == 0 || buffer[position - 1] > 0;
        return new JsonSyntaxException("line " + atLine + ": " + JsonText.causeOf(mistake)
                + (depth > 0 && place.line() < atLine ? " (the record begins in line " + place.line() + ")" : "")
                + (isAscii ? "" : "; the input must be UTF-8, and only ASCII may stand outside of strings"));
    }

    /** Jackson counts lines in 32 bits, which a pipe can exceed. */
    private long lineOf(JsonLocation location) {
        line += location.getLineNr() - (int) line;
        return line;
    }

    @Override
    public Place place() {
        return place;
    }

    @Override
    public long lineCount() {
        JsonLocation location = json.currentLocation();
        return lineOf(location) - (end == 0 || isAtLineStart(location) ? 1 : 0);
    }

    private static boolean isAtLineStart(JsonLocation location) {
        return location.getColumnNr() == 1;
    }

    @Override
    public int restBytes() {
        return record.size();
    }
}
