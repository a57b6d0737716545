package io.lograft.client;

import io.lograft.model.Failure;
import java.util.Optional;

/**
 * The outcome for one of several topics that were created or validated together.
 *
 * <pre>{@code
 * for (TopicCreationResult result : admin.createTopics(List.of(NewTopic.of("orders"), NewTopic.of("prices")))) {
 *     result.failure().ifPresent(why -> System.out.println(result.name() + ": " + why.message()));
 * }
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param warning for people, if the topic has got fewer replicas than the default; otherwise empty
 */
public record TopicCreationResult(String name, Optional<Failure> failure, String warning) {}
