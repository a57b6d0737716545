package io.lograft.broker.queue;

import java.util.SortedMap;

/**
 * Changes that the store must take all or not at all.
 *
 * @param pages by number; one without bytes is finished
 * @param change all changes up to this number are stored with this write
 */
public record StateWrite(QueueHead head, SortedMap<Long, byte[]> pages, long change) {}
