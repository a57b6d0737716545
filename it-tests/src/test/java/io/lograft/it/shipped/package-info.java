/**
 * Runs the shipped files and the printed commands unchanged. The other tests choose free ports, small heaps and their own
 * settings, which hides the faults of the defaults. These tests get a network of their own from {@link
 * io.lograft.it.shipped.IsolatedHost} instead, so they need root.
 *
 * <p>These tests keep the defaults that the others replace:
 *
 * <ul>
 *   <li>{@code FirstGuidesTest}: the ports, directories and bootstrap address of {@code quickstart},
 *       {@code local start} and the commands; the heap, compiler, cores and threads; and the partitions of the internal
 *       topics of groups and queues.
 *   <li>{@code ShippedDefaultsTest}: the files in {@code config}; the larger heap, which a laptop gets; and
 *       {@code balance.disk.max.percent}, on a file system of its own.
 *   <li>{@code ShippedContainersTest}: the compose file's ports, project and image, also with the profile
 *       {@code secure}; and {@code security.mode} beyond loopback.
 *   <li>{@code DefaultValuesTest}, in {@code io.lograft.it.kubernetes}: the chart's values for ports and settings.
 * </ul>
 *
 * <p>{@code ShopTest} and {@code ShopComposeTest} type the README of {@code examples/shop}. They use free ports, because
 * their ledger connects to the brokers and the database.
 */
package io.lograft.it.shipped;
