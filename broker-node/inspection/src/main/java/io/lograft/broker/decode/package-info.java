/**
 * What the console and {@code consume} need to show records as JSON. An option supplies the
 * {@link io.lograft.broker.decode.RecordDecoder}, and the other types are values.
 */
package io.lograft.broker.decode;
