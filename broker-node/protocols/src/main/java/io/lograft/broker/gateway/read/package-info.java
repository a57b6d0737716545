/**
 * Fetches the batches of one partition for a single call of the simple API, without a consumer.
 *
 * <p>{@link io.lograft.broker.gateway.read.NearestReplicaSource} chooses the replica. One at this broker is read with
 * the same cursor as in the other fronts, and any other with one gRPC call. The caller's rights and quotas are checked
 * before, by the access rule of its call. All methods block, and run on the call's virtual thread.
 */
package io.lograft.broker.gateway.read;
