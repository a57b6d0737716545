/**
 * Remote storage in Azure Blob Storage. {@link io.lograft.broker.remote.azure.AzureBlobStore} is the entry.
 *
 * <p>Threading: all classes are safe for use by several threads. Calls block.
 *
 * <p>Only this package knows Microsoft's library, so a broker without a container never loads it. The library builds
 * and signs the requests, and parses the answers. Its HTTP client, retries, logging of requests and telemetry are not
 * used. Nor is its library for identities, which chooses among sources by the variables that it finds.
 */
package io.lograft.broker.remote.azure;
