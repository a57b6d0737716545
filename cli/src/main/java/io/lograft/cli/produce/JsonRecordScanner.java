package io.lograft.cli.produce;

import io.lograft.cli.LineReader;
import java.util.Arrays;
import java.util.BitSet;
import java.util.regex.Pattern;

/**
 * Finds the records in a stream of JSON, and names the cause and the place of a mistake in its syntax. A record is an
 * object that either has its lines to itself, or is an element of an array. Lines end with LF, CR LF or CR.
 *
 * <p>It takes one byte at a time, and keeps only the current record. So an array may have any size, and a record is
 * sent as soon as it has been typed. A JSON library would not give the bytes of a record, nor say what is wrong in
 * words that a user can act on. Does no I/O. Not thread-safe.
 */
final class JsonRecordScanner {
    private static final int DEPTH_MAX = 255;
    private static final int WORD_SHOWN_MAX = 40;
    private static final Pattern LITERAL =
            Pattern.compile("(?i)true|false|null|-?(0|[1-9][0-9]*)([.][0-9]+)?(e[+-]?[0-9]+)?");
    private static final int[] BYTE_ORDER_MARK = {0xef, 0xbb, 0xbf};

    /** What the next byte has to be. */
    private enum Expected {
        VALUE("a value"),
        VALUE_OR_END("a value or ']'"),
        NAME("a field name in double quotes"),
        NAME_OR_END("a field name in double quotes or '}'"),
        COLON("':'"),
        COMMA_OR_END("a comma or a closing bracket"),
        /** After a record outside an array. It counts only if nothing else follows on its line. */
        LINE_END("the end of the line"),
        STRING(""),
        ESCAPE(""),
        HEX_DIGIT(""),
        /** The rest of a number, of {@code true}, {@code false} or {@code null}, or of a mistake. */
        WORD("");

        private final String text;

        Expected(String text) {
            this.text = text;
        }
    }

    private Expected expected = Expected.VALUE;
    /** For each open bracket, whether it is an array's. */
    private final BitSet isArrayAt = new BitSet();

    private int depth;
    private boolean isInName;
    private int hexDigitsLeft;
    private int markBytes;
    private final StringBuilder word = new StringBuilder();

    // The place of the last byte. A column counts characters, and is 0 at the start of a line.
    private long line = 1;
    private long column;
    private boolean isAfterReturn;
    // The place of the last comma, or of the start of the last word.
    private long tokenLine;
    private long tokenColumn;

    private byte[] record = new byte[1 << 10];
    private int recordSizeBytes;
    private boolean isInRecord;
    private long recordLine;
    private long elementCount;

    /** Takes the next byte, and returns true if a record is complete with it. */
    boolean accept(int next) throws JsonSyntaxException {
        if (isPartOfMark(next)) {
            return false;
        }
        boolean isContinuation = (next & 0xc0) == 0x80;
        boolean endsLine = next == '\n' || (next == '\r' && expected != Expected.STRING);
        column += isContinuation || endsLine ? 0 : 1;
        if (isInRecord) {
            keep(next);
        }
        boolean isComplete = scan(next);
        if (endsLine) {
            line += next == '\n' && isAfterReturn ? 0 : 1;
            column = 0;
        }
        isAfterReturn = next == '\r';
        return isComplete;
    }

    /** Takes the end of the input, and returns true if a record is complete with it. */
    boolean end() throws JsonSyntaxException {
        if (isInRecord) {
            throw new JsonSyntaxException(place() + ": the input ends inside this record");
        }
        if (depth > 0) {
            throw new JsonSyntaxException("line " + lineCount() + ": the input ends before the ']' of the array");
        }
        return column > 0 && accept('\n');
    }

    /** Returns the record that is complete. */
    byte[] takeRecord() {
        byte[] complete = Arrays.copyOf(record, recordSizeBytes);
        recordSizeBytes = 0;
        return complete;
    }

    /** Returns where the last record began. */
    ProduceInput.Place place() {
        return new ProduceInput.Place(recordLine, elementCount);
    }

    /** Returns the number of lines that have been read, including one that is read in part. */
    long lineCount() {
        return column == 0 ? line - 1 : line;
    }

    /** Returns the size of the record that has not been taken yet. */
    int recordSizeBytes() {
        return recordSizeBytes;
    }

    /** Files that were joined may each begin with a byte order mark. */
    private boolean isPartOfMark(int next) throws JsonSyntaxException {
        if (depth == 0 && column == 0 && next == BYTE_ORDER_MARK[markBytes]) {
            markBytes = (markBytes + 1) % BYTE_ORDER_MARK.length;
            return true;
        }
        if (markBytes > 0) {
            throw mistake(line, 1, causeOf(BYTE_ORDER_MARK[0]));
        }
        return false;
    }

    private void keep(int next) throws JsonSyntaxException {
        if (recordSizeBytes == LineReader.LINE_BYTES_MAX) {
            throw new JsonSyntaxException(
                    place() + ": the record is longer than " + LineReader.LINE_BYTES_MAX + " bytes");
        }
        if (recordSizeBytes == record.length) {
            record = Arrays.copyOf(record, 2 * record.length);
        }
        record[recordSizeBytes++] = (byte) next;
    }

    private boolean scan(int next) throws JsonSyntaxException {
        switch (expected) {
            case STRING -> inString(next);
            case ESCAPE -> inEscape(next);
            case HEX_DIGIT -> inHexDigits(next);
            case WORD -> {
                return inWord(next);
            }
            case LINE_END -> {
                return afterRecord(next);
            }
            default -> {
                return !isSpace(next) && token(next);
            }
        }
        return false;
    }

    private void inString(int next) throws JsonSyntaxException {
        expected = switch (next) {
            case '"' -> isInName ? Expected.COLON : Expected.COMMA_OR_END;
            case '\\' -> Expected.ESCAPE;
            case '\n' ->
                throw mistake("the line ends inside a string; close it with \", or write \\n for a line break");
            default -> expected;
        };
    }

    private void inEscape(int next) throws JsonSyntaxException {
        if ("\"\\/'bfnrtu".indexOf(next) < 0) {
            throw mistake("JSON has no such escape; write \\\\ for a backslash");
        }
        hexDigitsLeft = 4;
        expected = next == 'u' ? Expected.HEX_DIGIT : Expected.STRING;
    }

    private void inHexDigits(int next) throws JsonSyntaxException {
        if (Character.digit(next, 16) < 0) {
            throw mistake("\\u needs four hexadecimal digits; write \\\\ for a backslash");
        }
        expected = --hexDigitsLeft == 0 ? Expected.STRING : Expected.HEX_DIGIT;
    }

    private boolean inWord(int next) throws JsonSyntaxException {
        if (isWordPart(next)) {
            word.append((char) next);
            return false;
        }
        if (!LITERAL.matcher(word).matches()) {
            throw mistake(
                    tokenLine,
                    tokenColumn,
                    word.substring(0, Math.min(word.length(), WORD_SHOWN_MAX))
                            + " is not a JSON number, true, false or null; put text in double quotes");
        }
        expected = Expected.COMMA_OR_END;
        return scan(next);
    }

    private boolean afterRecord(int next) throws JsonSyntaxException {
        if (next == '\n' || next == '\r') {
            expected = Expected.VALUE;
            return true;
        }
        if (isSpace(next)) {
            return false;
        }
        throw mistake(
                switch (next) {
                    case ',' -> "a comma follows the record; remove it, or put all records between [ and ]";
                    case '{' -> "a second record follows on the same line; give each record a line of its own";
                    default -> causeOf(next);
                });
    }

    private boolean token(int next) throws JsonSyntaxException {
        boolean isAfterComma = expected == Expected.NAME || (expected == Expected.VALUE && isInArray());
        boolean mayEnd = expected == Expected.COMMA_OR_END
                || expected == Expected.VALUE_OR_END
                || expected == Expected.NAME_OR_END;
        if (next == (isInArray() ? ']' : '}') && (isAfterComma || mayEnd)) {
            if (isAfterComma) {
                throw mistake(tokenLine, tokenColumn, "JSON allows no trailing comma; remove it");
            }
            return close();
        }
        if (expected == Expected.VALUE || expected == Expected.VALUE_OR_END) {
            beginValue(next);
        } else if (next == '"' && (expected == Expected.NAME || expected == Expected.NAME_OR_END)) {
            isInName = true;
            expected = Expected.STRING;
        } else if (next == ':' && expected == Expected.COLON) {
            expected = Expected.VALUE;
        } else if (next == ',' && expected == Expected.COMMA_OR_END) {
            markToken();
            expected = isInArray() ? Expected.VALUE : Expected.NAME;
        } else {
            throw mistake(causeOf(next));
        }
        return false;
    }

    private void beginValue(int next) throws JsonSyntaxException {
        if (next == '{' || (next == '[' && (isInRecord || depth == 0))) {
            open(next);
        } else if (isInRecord && next == '"') {
            isInName = false;
            expected = Expected.STRING;
        } else if (isInRecord && isWordPart(next)) {
            markToken();
            word.setLength(0);
            word.append((char) next);
            expected = Expected.WORD;
        } else {
            throw mistake(causeOf(next));
        }
    }

    private void open(int bracket) throws JsonSyntaxException {
        if (depth == DEPTH_MAX) {
            throw mistake("more than " + DEPTH_MAX + " brackets are open");
        }
        if (depth == 0) {
            elementCount = 0;
        }
        if (bracket == '{' && !isInRecord) {
            isInRecord = true;
            recordLine = line;
            elementCount += depth == 0 ? 0 : 1;
            keep(bracket);
        }
        isArrayAt.set(depth++, bracket == '[');
        expected = bracket == '[' ? Expected.VALUE_OR_END : Expected.NAME_OR_END;
    }

    /** Closes a bracket, and returns true if that completes a record of an array. */
    private boolean close() {
        boolean isOuterArray = isArrayAt.get(0);
        depth--;
        if (depth == 0) {
            isInRecord = false;
            expected = isOuterArray ? Expected.VALUE : Expected.LINE_END;
            return false;
        }
        expected = Expected.COMMA_OR_END;
        isInRecord = depth > 1 || !isOuterArray;
        return !isInRecord;
    }

    private boolean isInArray() {
        return depth > 0 && isArrayAt.get(depth - 1);
    }

    private void markToken() {
        tokenLine = line;
        tokenColumn = column;
    }

    /** Explains a byte that is out of place by what people usually mean with it. */
    private String causeOf(int next) {
        boolean wantsRecord = !isInRecord && (expected == Expected.VALUE || expected == Expected.VALUE_OR_END);
        String wanted = wantsRecord ? "a record like {\"key\":\"a\",\"value\":\"1\"}" : expected.text;
        return switch (next) {
            case '/', '#' -> "JSON allows no comments; remove it";
            case '`', '~' -> "a Markdown fence is not JSON; remove its line";
            case '\'' -> "JSON needs double quotes, not single ones";
            case 0 -> "there is a zero byte; if the input is UTF-16 without a byte order mark, convert it to UTF-8";
            default -> "expected " + wanted + ", but found " + describe(next);
        };
    }

    private static String describe(int next) {
        if (next >= 0x80) {
            return "a character outside ASCII, such as a typographic quote or a no-break space";
        }
        return Character.isISOControl(next) ? "the control character " + next : "'" + (char) next + "'";
    }

    private JsonSyntaxException mistake(String cause) {
        return mistake(line, column, cause);
    }

    private JsonSyntaxException mistake(long atLine, long atColumn, String cause) {
        return new JsonSyntaxException("line " + atLine + ", column " + Math.max(1, atColumn) + ": " + cause
                + (isInRecord && recordLine < atLine ? " (the record begins in line " + recordLine + ")" : ""));
    }

    /** Outside of records, a form feed and the like count as space too. */
    private boolean isSpace(int next) {
        return isInRecord ? next == ' ' || next == '\t' || next == '\n' || next == '\r' : Character.isWhitespace(next);
    }

    private static boolean isWordPart(int next) {
        return next < 0x80 && (Character.isLetterOrDigit(next) || next == '-' || next == '+' || next == '.');
    }
}
