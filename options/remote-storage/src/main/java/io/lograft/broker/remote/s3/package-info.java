/**
 * Remote storage in Amazon S3, or in a store with the same interface. {@link io.lograft.broker.remote.s3.S3Store} is the
 * entry.
 *
 * <p>Threading: all classes are safe for use by several threads. Calls block.
 *
 * <p>Only this package knows the AWS SDK, so a broker without a bucket never loads it. The SDK's own searches for
 * credentials, a region, a profile or a proxy are not used: they would send requests that no setting asked for.
 */
package io.lograft.broker.remote.s3;
