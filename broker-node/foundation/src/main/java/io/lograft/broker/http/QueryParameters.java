package io.lograft.broker.http;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The parameters of a URL's query or of a form. Values are bytes, because a record's key may be any. Pure.
 *
 * @param values by name, each in the order in which they were sent; a parameter without "=" has an empty value
 */
public record QueryParameters(Map<String, List<ByteString>> values) {

    public static QueryParameters parse(ByteString form) {
        Map<String, List<ByteString>> values = new LinkedHashMap<>();
        for (String pair :
                form.toString(StandardCharsets.ISO_8859_1).replace('+', ' ').split("&", -1)) {
            String[] parts = pair.split("=", 2);
            if (!pair.isEmpty()) {
                values.computeIfAbsent(percentDecoded(parts[0]).toStringUtf8(), first -> new ArrayList<>())
                        .add(percentDecoded(parts.length > 1 ? parts[1] : ""));
            }
        }
        return new QueryParameters(values);
    }

    /**
     * Decodes the escapes of a text that has one character for each byte. A percent sign without two hexadecimal digits
     * stands for itself, as it does in browsers.
     */
    public static ByteString percentDecoded(String raw) {
        ByteString.Output bytes = ByteString.newOutput(raw.length());
        int at = 0;
        while (at < raw.length()) {
            boolean isEscape = raw.charAt(at) == '%'
                    && at + 2 < raw.length()
                    && HexFormat.isHexDigit(raw.charAt(at + 1))
                    && HexFormat.isHexDigit(raw.charAt(at + 2));
            bytes.write(isEscape ? HexFormat.fromHexDigits(raw, at + 1, at + 3) : raw.charAt(at));
            at += isEscape ? 3 : 1;
        }
        return bytes.toByteString();
    }

    /** Returns the values of a parameter, read as UTF-8. */
    public List<String> texts(String name) {
        return values.getOrDefault(name, List.of()).stream()
                .map(ByteString::toStringUtf8)
                .toList();
    }
}
