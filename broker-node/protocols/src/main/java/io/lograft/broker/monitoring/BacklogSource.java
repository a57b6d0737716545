package io.lograft.broker.monitoring;

import java.util.List;

/** Reports on readers that commit no offsets, so that the broker cannot compute their lag. Its methods may block for a second. */
public interface BacklogSource {
    /** Returns their metrics in Prometheus' text format, for a scrape and for the broker's diagnostics. */
    String metrics();

    /** Returns their backlogs in the partitions that this broker leads, for the history. */
    List<MetricsHistoryRecorder.QueueBacklog> sample();
}
