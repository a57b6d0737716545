package io.lograft.broker.schema.format;

import java.util.List;
import java.util.SplittableRandom;

/**
 * The choices that make a generated schema. Each depends only on its place. So a variant has the same schema, but for
 * the few places where it chooses again.
 *
 * @param variant 0 for the schema itself
 */
public record SchemaDraws(long place, int variant) {
    private static final int PLACES_PER_CHANGE = 10;

    public SchemaDraws at(Object name) {
        return new SchemaDraws(new SplittableRandom(place * 1_000_003 + name.hashCode()).nextLong(), variant);
    }

    public int below(int count) {
        SplittableRandom again = new SplittableRandom(place + variant);
        return ((variant > 0 && again.nextInt(PLACES_PER_CHANGE) == 0) ? again : new SplittableRandom(place))
                .nextInt(count);
    }

    public String oneOf(String... choices) {
        return choices[at(List.of(choices)).below(choices.length)];
    }
}
