package io.lograft.broker.kafka.connection;

import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Message;

/**
 * Finds the first error code at any depth of a Kafka response, for metrics.
 *
 * <p>Kafka's generated classes have no common method for that, but name their accessors alike. So reflection covers new
 * request types without code here. Produce and fetch responses are too frequent for reflection, and are read directly.
 * Pure.
 */
final class ResponseErrorCodeFinder {
    /** The accessors of a class's error codes, and then those of its lists. */
    private static final ClassValue<List<Method>> ACCESSORS = new ClassValue<>() {
        @Override
        protected List<Method> computeValue(Class<?> type) {
            return Stream.of(type.getMethods())
                    .filter(method -> method.getParameterCount() == 0 && (isCode(method) || isList(method)))
                    .sorted(Comparator.comparing(ResponseErrorCodeFinder::isList)
                            .thenComparing(Method::getName))
                    .toList();
        }
    };

    private ResponseErrorCodeFinder() {}

    /** Returns the first error code, or 0 if there is none. */
    static short first(Message response) {
        return switch (response) {
            case ProduceResponseData produced -> ofProduce(produced);
            case FetchResponseData fetched -> ofFetch(fetched);
            default -> ofAny(response);
        };
    }

    private static short ofProduce(ProduceResponseData response) {
        for (ProduceResponseData.TopicProduceResponse topic : response.responses()) {
            for (ProduceResponseData.PartitionProduceResponse partition : topic.partitionResponses()) {
                if (partition.errorCode() != 0) {
                    return partition.errorCode();
                }
            }
        }
        return 0;
    }

    private static short ofFetch(FetchResponseData response) {
        for (FetchResponseData.FetchableTopicResponse topic : response.responses()) {
            for (FetchResponseData.PartitionData partition : topic.partitions()) {
                if (partition.errorCode() != 0) {
                    return partition.errorCode();
                }
            }
        }
        return response.errorCode();
    }

    private static short ofAny(Message part) {
        for (Method accessor : ACCESSORS.get(part.getClass())) {
            short code = switch (read(accessor, part)) {
                case Short own -> own;
                case Collection<?> items -> ofItems(items);
                case null, default -> 0;
            };
            if (code != 0) {
                return code;
            }
        }
        return 0;
    }

    private static short ofItems(Collection<?> items) {
        for (Object item : items) {
            short code = ofAny((Message) item);
            if (code != 0) {
                return code;
            }
        }
        return 0;
    }

    private static Object read(Method accessor, Message part) {
        try {
            return accessor.invoke(part);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read " + accessor, e);
        }
    }

    private static boolean isCode(Method method) {
        return method.getReturnType() == short.class
                && (method.getName().equals("errorCode") || method.getName().endsWith("ErrorCode"));
    }

    /** Lists of numbers, and that of unknown fields, hold no error code, so they are never read. */
    private static boolean isList(Method method) {
        if (method.getGenericReturnType() instanceof ParameterizedType list) {
            return Collection.class.isAssignableFrom(method.getReturnType())
                    && list.getActualTypeArguments()[0] instanceof Class<?> item
                    && Message.class.isAssignableFrom(item);
        }
        return Collection.class.isAssignableFrom(method.getReturnType());
    }
}
