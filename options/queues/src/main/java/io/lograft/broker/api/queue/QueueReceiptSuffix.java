package io.lograft.broker.api.queue;

import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.TopicId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Binds a receipt to the id and incarnation of its record's topic. A receipt has the topic's name, which may belong to
 * another topic when it is settled. The binding is a suffix of the member's id, because released SDKs pass that part of
 * a receipt on unchanged, and refuse a receipt with more fields. Pure.
 */
final class QueueReceiptSuffix {
    private static final Pattern SUFFIX = Pattern.compile("@\\p{XDigit}{32}\\.-?\\d{1,10}$");

    private QueueReceiptSuffix() {}

    /** Returns the suffix for leases in this topic. */
    static String of(ClusterImage image, TopicId topic) {
        return "@" + topic + "."
                + image.topic(topic).map(TopicImage::incarnation).orElse(-1);
    }

    /** Returns the member's id without any suffix, or empty if the suffix is of another topic or incarnation. */
    static Optional<String> memberIn(String suffixed, ClusterImage image, TopicId topic) {
        Matcher suffix = SUFFIX.matcher(suffixed);
        if (!suffix.find()) {
            return Optional.of(suffixed);
        }
        return suffix.group().equals(of(image, topic))
                ? Optional.of(suffixed.substring(0, suffix.start()))
                : Optional.empty();
    }
}
