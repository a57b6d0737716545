package io.lograft.broker.text;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.node.NumericNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;

/**
 * A number as it was written. Jackson's own nodes would turn 1e2 into 1E+2, and -0.0 into 0.0. Two nodes are equal if
 * their texts are.
 */
final class JsonNumberNode extends NumericNode {
    private static final long serialVersionUID = 1;

    /** Calculating with 1e999999999 would not end. */
    private static final int SCALE_MAX = 9_999;

    private final JsonToken token;
    private final String text;

    JsonNumberNode(JsonToken token, String text) {
        this.token = token;
        this.text = text;
    }

    @Override
    public String asText() {
        return text;
    }

    @Override
    public JsonToken asToken() {
        return token;
    }

    @Override
    public boolean isIntegralNumber() {
        return token == JsonToken.VALUE_NUMBER_INT;
    }

    @Override
    public boolean isFloatingPointNumber() {
        return !isIntegralNumber();
    }

    /** Throws {@link NumberFormatException} if the exponent is too large to calculate with. */
    @Override
    public BigDecimal decimalValue() {
        BigDecimal value = new BigDecimal(text);
        if (Math.abs((long) value.scale()) > SCALE_MAX) {
            throw new NumberFormatException("the exponent of " + text + " is too large");
        }
        return value;
    }

    @Override
    public JsonParser.NumberType numberType() {
        return JsonParser.NumberType.BIG_DECIMAL;
    }

    @Override
    public Number numberValue() {
        return decimalValue();
    }

    @Override
    public BigInteger bigIntegerValue() {
        return decimalValue().toBigInteger();
    }

    @Override
    public int intValue() {
        return decimalValue().intValue();
    }

    @Override
    public long longValue() {
        return decimalValue().longValue();
    }

    @Override
    public float floatValue() {
        return Float.parseFloat(text);
    }

    @Override
    public double doubleValue() {
        return Double.parseDouble(text);
    }

    @Override
    public boolean canConvertToInt() {
        return bigIntegerValue().bitLength() < Integer.SIZE;
    }

    @Override
    public boolean canConvertToLong() {
        return bigIntegerValue().bitLength() < Long.SIZE;
    }

    @Override
    public void serialize(JsonGenerator json, SerializerProvider provider) throws IOException {
        json.writeNumber(text);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof JsonNumberNode number && text.equals(number.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }
}
