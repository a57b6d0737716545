package io.lograft.broker.schema.format;

/** Caches parsed schema references, so that schemas which import the same file share one parsed form. */
public interface ParsedSchemaReferenceCache {
    ParsedSchemaReferenceCache NONE = new ParsedSchemaReferenceCache() {
        @Override
        public <T> T of(Object key, int chars, Class<T> type, Parsing<T> parsing) throws InvalidSchemaException {
            return parsing.run();
        }
    };

    /** Makes a value that several threads may use. */
    interface Parsing<T> {
        T run() throws InvalidSchemaException;
    }

    /**
     * Parses an import, unless that was done before.
     *
     * @param key all that the result depends on
     * @param chars the size of the text that the result stands for
     */
    <T> T of(Object key, int chars, Class<T> type, Parsing<T> parsing) throws InvalidSchemaException;
}
