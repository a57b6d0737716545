/**
 * The logic of mirrors, which copy another cluster's topics and preserve their offsets. Pure.
 *
 * <p>{@link io.lograft.broker.mirror.MirrorPartitionCore} decides what one partition fetches and appends, and when it
 * must stop. {@link io.lograft.broker.mirror.MirrorTopicPlan} decides which topics are created or changed, and
 * {@link io.lograft.broker.mirror.MirrorOffsetCommitPolicy} which offsets are committed, once
 * {@link io.lograft.broker.mirror.MirrorOffsetBarrier} lets them pass.
 * {@link io.lograft.broker.mirror.MirrorChangeOver} makes the topics writable, and
 * {@link io.lograft.broker.mirror.MirrorChangeOverUndo} cleans up if it fails or its broker dies.
 * {@link io.lograft.broker.mirror.MirrorHoldPlanner} decides which records the copied offsets keep, and
 * {@link io.lograft.broker.mirror.MirrorReversalPlan} what the way back gives up.
 * {@link io.lograft.broker.mirror.SourceClusterClient} is the port to the source. Package {@code mirror.runtime} is the
 * shell.
 */
package io.lograft.broker.mirror;
