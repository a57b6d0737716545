package io.lograft.metadata.setting;

import java.util.Set;

/**
 * Decides which topic settings a mirror copies from its source. Settings about records are copied. Those about
 * replicas, disks and remote storage stay local to each cluster.
 */
public final class MirroredTopicSettingFilter {
    private static final Set<SettingSection> SECTIONS =
            Set.of(SettingSection.STORAGE, SettingSection.RETENTION, SettingSection.RECORDS);

    private MirroredTopicSettingFilter() {}

    public static boolean isCopied(String key) {
        Setting<?> setting = SettingTable.ofTopics().get(key);
        // Without its opt-in, the copy of a dead-letter topic would refuse its queue after a promotion.
        return setting != null
                && (SECTIONS.contains(setting.section()) || key.equals(QueueSettingTable.TAKES_DEAD_LETTERS.topicKey()))
                && !key.equals(TopicSettingTable.FLUSH_MODE.topicKey());
    }

    /**
     * Returns true for a topic setting that each cluster chooses for itself: a mirror does not copy it, and it is kept
     * after a promotion or failover.
     */
    public static boolean isClusterLocal(String key) {
        return SettingTable.ofTopics().containsKey(key)
                && !isCopied(key)
                && !key.equals(TopicSettingTable.READ_ONLY.topicKey());
    }
}
