package io.lograft.broker.schema.format;

/** Lets the schemas that import the same file use one parsed form of it. */
public interface SharedImports {
    SharedImports NONE = new SharedImports() {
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
