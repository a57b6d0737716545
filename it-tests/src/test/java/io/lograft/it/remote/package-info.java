/**
 * Tests of remote storage with real processes. {@link io.lograft.it.remote.S3Server} runs the store: S3Proxy in the quick
 * run, and SeaweedFS in the long one. {@link io.lograft.it.remote.AzuriteServer} stands in for Azure.
 */
package io.lograft.it.remote;
