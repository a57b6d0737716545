package io.lograft.broker.schema;

import java.io.IOException;

/** Read access to an external schema registry that has Confluent's REST API. */
public interface ExternalSchemaRegistry {
    /**
     * Sends a GET request.
     *
     * @param path an encoded path with its query, such as {@code /schemas/ids/7}
     * @return the body of the response, or null if the registry does not have this schema
     * @throws IOException with a message for users, if the registry is unreachable or refuses the request
     */
    String fetch(String path) throws IOException;

    /** The registry knows the user, who lacks the right to this request. */
    final class Denied extends IOException {
        private static final long serialVersionUID = 1L;

        public Denied(String message) {
            super(message);
        }
    }
}
