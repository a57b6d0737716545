package io.lograft.client.core;

import io.lograft.model.TopicId;

/**
 * One uninterrupted existence of a topic under one name, as a client has seen it. A restore and a rename keep the
 * topic's id, so the SDK keys its state by this value.
 *
 * @param number the brokers' count of the topic's restores and renames
 * @param sinceIndex the metadata index at which the client first saw it. That tells incarnations apart if the brokers send
 *     no number, provided that the client has seen the deletion
 */
public record ClientTopicIncarnation(TopicId id, int number, long sinceIndex) {}
