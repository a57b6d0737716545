package io.lograft.cli.reassign;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.lograft.broker.text.JsonText;
import io.lograft.cli.CliFailure;
import io.lograft.cli.FileErrorMessages;
import io.lograft.model.NotUtf8Exception;
import io.lograft.model.Utf8Text;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * A streaming reader for the JSON files of the reassignment commands. It reports a mistake as INVALID_REQUEST, with the
 * file's name and the location in it. Not thread-safe.
 */
final class ReassignmentJsonReader {
    /** More than any reassignment needs: some hundred thousand partitions. */
    static final int BYTES_MAX = 16 << 20;

    /** The message for text that users save by mistake: a plan's table, or the whole output of Kafka's --generate. */
    private static final String NO_JSON = "it is not JSON; save what \"partition reassign plan --output json\" prints,"
            + " or only the last line of Kafka's --generate";

    private final String name;
    private final JsonParser reader;
    private String location = "";

    private ReassignmentJsonReader(String name, JsonParser reader) {
        this.name = name;
        this.reader = reader;
    }

    /** Reads a whole document. */
    interface Content {
        void read(ReassignmentJsonReader json) throws IOException;
    }

    /** Reads the value of a field; leaves it unread, and returns false, where it is of no interest. */
    interface Field {
        boolean read(String field) throws IOException;
    }

    /**
     * Reads a whole document.
     *
     * @param file a path, or {@code -} for the input of this process
     */
    static void read(String file, Content content) {
        String name = file.equals("-") ? "input" : file;
        try (JsonParser parser = JsonText.parser(text(file, name))) {
            new ReassignmentJsonReader(name, parser).readAll(content);
        } catch (IOException impossible) {
            throw new UncheckedIOException("reading from memory failed", impossible);
        }
    }

    private void readAll(Content content) throws IOException {
        try {
            reader.nextToken();
            content.read(this);
            if (reader.nextToken() != null) {
                throw wrong("something follows the document");
            }
        } catch (JsonProcessingException e) {
            throw wrong("it is not JSON, at " + JsonText.describe(e, reader));
        }
    }

    private static String text(String file, String name) {
        try (InputStream in = file.equals("-") ? System.in : Files.newInputStream(Path.of(file))) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw new CliFailure("INVALID_REQUEST", name + ": larger than " + BYTES_MAX + " bytes");
            }
            String text = Utf8Text.decode(bytes);
            if (Character.isLetter((text.strip() + " ").charAt(0))) {
                throw new CliFailure("INVALID_REQUEST", name + ": " + NO_JSON);
            }
            return text;
        } catch (NotUtf8Exception e) {
            throw new CliFailure("INVALID_REQUEST", name + ": " + e.getMessage());
        } catch (NoSuchFileException e) {
            throw new CliFailure("INVALID_REQUEST", "there is no file " + name);
        } catch (IOException e) {
            throw new CliFailure("INVALID_REQUEST", "file " + name + " cannot be read: " + FileErrorMessages.text(e));
        } catch (InvalidPathException e) {
            throw new CliFailure("INVALID_REQUEST", "file " + name + " cannot be read: " + e.getMessage());
        }
    }

    /** Sets the location that later errors report; empty for none. */
    void at(String where) {
        location = where;
    }

    CliFailure wrong(String what) {
        return new CliFailure("INVALID_REQUEST", name + ": " + (location.isEmpty() ? "" : location + ": ") + what);
    }

    void object(String what, Field field) throws IOException {
        expect(JsonToken.START_OBJECT, what, "an object");
        for (String fieldName = reader.nextFieldName(); fieldName != null; fieldName = reader.nextFieldName()) {
            reader.nextToken();
            if (!field.read(fieldName)) {
                reader.skipChildren();
            }
        }
    }

    /** Reads a list; the element is told its index. */
    void list(String what, Element element) throws IOException {
        expect(JsonToken.START_ARRAY, what, "a list");
        for (int i = 0; reader.nextToken() != JsonToken.END_ARRAY; i++) {
            element.read(i);
        }
    }

    /** Reads an element of a list. */
    interface Element {
        void read(int index) throws IOException;
    }

    String string(String what) throws IOException {
        expect(JsonToken.VALUE_STRING, what, "a string");
        return reader.getText();
    }

    /** A number that is not negative. */
    int number(String what) throws IOException {
        if (!reader.hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
            expect(JsonToken.VALUE_NUMBER_INT, what, "a number");
        }
        String text = reader.getText();
        if (!text.matches("[0-9]{1,9}")) {
            throw wrong(what + " is " + text + ", not a whole number from 0 to 999999999");
        }
        return Integer.parseInt(text);
    }

    private void expect(JsonToken token, String what, String wanted) throws IOException {
        JsonToken found = reader.currentToken();
        if (found != token) {
            throw wrong(what + " is " + word(found) + ", not " + wanted);
        }
    }

    private static String word(JsonToken token) {
        return switch (token) {
            case START_ARRAY -> "a list";
            case START_OBJECT -> "an object";
            case VALUE_STRING -> "a string";
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> "a number";
            case VALUE_TRUE, VALUE_FALSE -> "true or false";
            case VALUE_NULL -> "null";
            case null, default -> "missing";
        };
    }
}
