/** Mirrors between real processes: from a Lograft, and from a real Kafka. */
package io.lograft.it.mirror;
