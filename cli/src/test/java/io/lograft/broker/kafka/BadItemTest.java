package io.lograft.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.kafka.connection.KafkaRequestContext;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;
import org.junit.jupiter.api.Test;

/** A partition that cannot exist is added to each list of partitions in each request. The others get the same answer. */
final class BadItemTest {
    private static final Set<String> NUMBERS = Set.of("index", "partition", "partitionIndex");
    private static final Set<String> LISTS_OF_NUMBERS = Set.of("partitions", "partitionIndexes");
    private static final Pattern ERROR_CODE = Pattern.compile("rrorCode=(-?\\d+)");

    /** It names the metadata log or nothing, in Kafka too. */
    private static final ApiKeys WITHOUT_ITEMS = ApiKeys.DESCRIBE_QUORUM;

    @Test
    void aNegativePartitionFailsAlone() throws ReflectiveOperationException {
        List<ApiKeys> tried = new ArrayList<>();
        try (ServedBroker usual = new ServedBroker(new ScriptedQueues());
                ServedBroker troubled = new ServedBroker(new ScriptedQueues())) {
            for (ApiKeys api : usual.served()) {
                ApiMessage request = SampleRequests.of(api, KafkaRequestContext.highestVersion(api));
                if (api != WITHOUT_ITEMS && addNegativePartitions(request)) {
                    tried.add(api);
                    List<Errors> added = errors(troubled.ask(api, request));
                    for (Errors before :
                            errors(usual.ask(api, SampleRequests.of(api, KafkaRequestContext.highestVersion(api))))) {
                        assertThat(added.remove(before))
                                .as("%s still answers an item with %s", api, before)
                                .isTrue();
                    }
                    assertThat(added).as(api.name).doesNotContain(Errors.UNKNOWN_SERVER_ERROR);
                }
            }
        }
        assertThat(tried).hasSizeGreaterThan(12);
    }

    private static List<Errors> errors(ApiMessage response) {
        return ERROR_CODE
                .matcher(response.toString())
                .results()
                .map(code -> Errors.forCode(Short.parseShort(code.group(1))))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Returns true if the message has a list of partitions. */
    private static boolean addNegativePartitions(Object message) throws ReflectiveOperationException {
        boolean isChanged = false;
        for (Field field : message.getClass().getDeclaredFields()) {
            field.setAccessible(true);
            if (!Modifier.isStatic(field.getModifiers()) && field.get(message) instanceof Collection<?> items) {
                for (Object item : items) {
                    isChanged |= item instanceof Message && addNegativePartitions(item);
                }
                Optional<Object> negative = items.isEmpty()
                        ? Optional.empty()
                        : negative(field.getName(), items.iterator().next());
                if (negative.isPresent()) {
                    add(message, field, negative.get());
                    isChanged = true;
                }
            }
        }
        return isChanged;
    }

    private static Optional<Object> negative(String list, Object item) throws ReflectiveOperationException {
        if (!(item instanceof Message partition)) {
            return LISTS_OF_NUMBERS.contains(list) ? Optional.of(-7) : Optional.empty();
        }
        for (Field field : item.getClass().getDeclaredFields()) {
            if (NUMBERS.contains(field.getName())) {
                Message copy = partition.duplicate();
                field.setAccessible(true);
                field.set(copy, -7);
                return Optional.of(copy);
            }
        }
        return Optional.empty();
    }

    @SuppressWarnings("unchecked") // The item has the class of the others.
    private static void add(Object message, Field field, Object item) throws IllegalAccessException {
        Collection<Object> items = (Collection<Object>) field.get(message);
        Collection<Object> changeable = items instanceof List ? new ArrayList<>(items) : items;
        changeable.add(item);
        field.set(message, changeable);
    }
}
