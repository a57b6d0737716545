/**
 * A broker in a container, for the tests of applications: {@link io.lograft.testcontainers.LograftContainer}.
 *
 * <p>Uses Testcontainers and nothing of Lograft's, so it serves the SDK and Kafka's clients alike.
 */
package io.lograft.testcontainers;
