package io.lograft.broker.kafka.mapping;

import io.lograft.access.AccessEntry;
import io.lograft.wire.AccessItems;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;

/**
 * Encodes and decodes a Lograft cluster's ACLs and users, so that another cluster's mirror can read them. The Kafka
 * protocol has no request for password hashes or roles, so they are sent as the configs of a custom resource type.
 * Pure.
 */
public final class AclAndUserExportCodec {
    /** Cannot collide with Kafka's resource types, which are powers of two. */
    public static final byte RESOURCE_TYPE = 'L';

    private AclAndUserExportCodec() {}

    public static List<DescribeConfigsResourceResult> write(Collection<AccessEntry> entries) {
        List<DescribeConfigsResourceResult> configs = new ArrayList<>();
        for (AccessEntry entry : entries) {
            configs.add(new DescribeConfigsResourceResult()
                    .setName(Integer.toString(configs.size()))
                    .setValue(Base64.getEncoder().encodeToString(AccessItems.toBytes(entry)))
                    .setIsSensitive(true)
                    .setReadOnly(true));
        }
        return configs;
    }

    /** Throws IllegalArgumentException for an entry that this version does not understand. */
    public static List<AccessEntry> read(List<DescribeConfigsResourceResult> configs) {
        return configs.stream()
                .map(config -> AccessItems.fromBytes(
                        Base64.getDecoder().decode(KafkaProtocolConstants.orEmpty(config.value()))))
                .toList();
    }
}
