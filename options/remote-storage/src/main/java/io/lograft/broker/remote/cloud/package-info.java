/**
 * What the stores in S3 and in Azure have in common: their interface
 * {@link io.lograft.broker.remote.cloud.CloudObjectStore}, the limits of their calls, the reading of secrets, and the
 * words for a call without an answer.
 *
 * <p>Threading: all classes are safe for use by several threads.
 *
 * <p>Knows no cloud's library.
 */
package io.lograft.broker.remote.cloud;
