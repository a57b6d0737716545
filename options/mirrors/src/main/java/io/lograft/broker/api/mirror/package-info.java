/**
 * The gRPC service for mirrors. {@link io.lograft.broker.api.mirror.MirrorServiceApi} is the entry. It gives each call a
 * thread, and leaves the work to package {@code mirror.runtime}.
 */
package io.lograft.broker.api.mirror;
