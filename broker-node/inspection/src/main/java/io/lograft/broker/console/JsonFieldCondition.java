package io.lograft.broker.console;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One comparison of a JSON field, in the web console's record search. If its path crosses an array, any element may
 * match. The JSON is streamed, so a large document needs no tree. Pure.
 *
 * @param text the value to compare the field with
 * @param isQuoted whether the text was in quotes, so that it equals only a string
 */
record JsonFieldCondition(boolean isOfKey, List<String> path, Operator operator, String text, boolean isQuoted) {
    /** The limits keep a comparison cheap. */
    private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,60}(\\.[0-9]{1,60})?([eE][-+]?[0-9]{1,4})?");

    /** In the order in which a parser must try the signs. */
    enum Operator {
        DIFFERS("!="),
        AT_MOST("<="),
        AT_LEAST(">="),
        EQUALS("="),
        BELOW("<"),
        ABOVE(">"),
        CONTAINS("~"),
        EXISTS("");

        final String sign;

        Operator(String sign) {
            this.sign = sign;
        }
    }

    /**
     * Evaluates the condition, also below the "payload" of a Kafka Connect envelope. Throws if the text is not JSON.
     */
    boolean holdsIn(JsonParser json) throws IOException {
        if (json.nextToken() == null) {
            throw new JsonParseException(json, "the text is empty");
        }
        return holds(json, 0, true);
    }

    private boolean holds(JsonParser json, int depth, boolean isTop) throws IOException {
        JsonToken token = json.currentToken();
        boolean holds = false;
        if (depth == path.size() && operator == Operator.EXISTS) {
            json.skipChildren();
            holds = true;
        } else if (token == JsonToken.START_ARRAY) {
            while (json.nextToken() != JsonToken.END_ARRAY) {
                holds |= holds(json, depth, false);
            }
        } else if (depth < path.size() && token == JsonToken.START_OBJECT) {
            holds = holdsInObject(json, depth, isTop);
        } else if (depth < path.size() || token == JsonToken.START_OBJECT) {
            json.skipChildren();
            holds = depth == path.size() && operator == Operator.DIFFERS;
        } else {
            holds = compare(token, json.getText());
        }
        return holds;
    }

    private boolean holdsInObject(JsonParser json, int depth, boolean isTop) throws IOException {
        boolean holds = false;
        boolean holdsInPayload = false;
        boolean hasSchema = false;
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            json.nextToken();
            hasSchema |= name.equals("schema");
            if (name.equals(path.get(depth))) {
                holds |= holds(json, depth + 1, false);
            } else if (isTop && name.equals("payload")) {
                holdsInPayload = holds(json, depth, false);
            } else {
                json.skipChildren();
            }
        }
        return holds || (hasSchema && holdsInPayload);
    }

    private boolean compare(JsonToken token, String found) {
        Optional<Integer> order = order(token, found);
        return switch (operator) {
            case EQUALS -> order.equals(Optional.of(0));
            case DIFFERS -> !order.equals(Optional.of(0));
            case BELOW -> order.filter(sign -> sign < 0).isPresent();
            case AT_MOST -> order.filter(sign -> sign <= 0).isPresent();
            case ABOVE -> order.filter(sign -> sign > 0).isPresent();
            case AT_LEAST -> order.filter(sign -> sign >= 0).isPresent();
            case CONTAINS -> token != JsonToken.VALUE_NULL && found.contains(text);
            case EXISTS -> true;
        };
    }

    /**
     * Compares a value with the condition's, or returns empty if they are not comparable. A number may be in a string,
     * as Protobuf's JSON writes 64-bit ones.
     */
    private Optional<Integer> order(JsonToken token, String found) {
        if (!isQuoted && NUMBER.matcher(text).matches()) {
            return NUMBER.matcher(found).matches()
                    ? Optional.of(new BigDecimal(found).compareTo(new BigDecimal(text)))
                    : Optional.empty();
        }
        boolean isComparable = token == JsonToken.VALUE_STRING || (!isQuoted && found.equals(text));
        return isComparable ? Optional.of(found.compareTo(text)) : Optional.empty();
    }
}
