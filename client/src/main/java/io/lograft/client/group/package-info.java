/**
 * The admin API for consumer groups. {@link io.lograft.client.group.Groups}, from {@code Admin.groups()}, lists and
 * describes groups, reports their lag, and resets or deletes their offsets.
 *
 * <p>Public API; may be used by many threads at once. May use {@code client.assign}, {@code client.core},
 * {@code client.transport}, the model and the wire mapping.
 */
package io.lograft.client.group;
