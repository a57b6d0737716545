/** Retention, compaction, compression, tiers and restores on real brokers. */
package io.lograft.it.storage;
