package io.lograft.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.Mirror;
import io.lograft.model.TopicId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MirrorNameFilterTest {
    private static final List<String> NAMES = List.of("orders", "pii-cards", "pii-users", "aa");

    private static MirrorNameFilter filter(List<String> topics, List<String> excluded, List<String> groups) {
        return new MirrorNameFilter(MirrorNameFilter.withListsSplit(new Mirror.Selection(topics, excluded, groups)));
    }

    private static List<String> taken(MirrorNameFilter filter) {
        return NAMES.stream()
                .filter(name ->
                        filter.selectsTopic(new SourceClusterMetadata.Topic(name, new TopicId(1, 1), false, List.of())))
                .toList();
    }

    @Test
    void aListWithCommasIsSeveralPatterns() {
        MirrorNameFilter excluding = filter(List.of(), List.of("pii-cards, pii-users,"), List.of());

        assertThat(taken(excluding)).containsExactly("orders", "aa");
        assertThat(excluding.notesOnTopics(NAMES)).isEmpty();
        assertThat(taken(filter(List.of("a{1,2},ord[e,]rs"), List.of(), List.of())))
                .containsExactly("orders", "aa");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ","})
    void anEmptyListSelectsNothing(String list) {
        MirrorNameFilter filter = filter(List.of(list), List.of(), List.of());

        assertThat(taken(filter)).isEmpty();
        assertThat(filter.notesOnTopics(NAMES)).hasSize(1);
    }

    @Test
    void eachPatternThatMatchesNothingIsNamed() {
        MirrorNameFilter filter = filter(List.of("orders,bills"), List.of("pii-*"), List.of("shop,audit"));

        assertThat(filter.notesOnTopics(NAMES))
                .containsExactly(
                        "the regular expression 'bills' matches no topic of the source yet",
                        "the regular expression 'pii-*' matches no topic of the source yet, so it excludes nothing."
                                + " For any characters, write .* instead of *");
        assertThat(filter.notesOnGroups(List.of("shop")))
                .containsExactly("the regular expression 'audit' matches no group of the source yet");
    }

    @Test
    void aGroupMayHaveACommaInItsName() {
        assertThat(List.of("a", "b", "a,b")).allMatch(filter(List.of(), List.of(), List.of("a,b"))::selectsGroup);
    }
}
