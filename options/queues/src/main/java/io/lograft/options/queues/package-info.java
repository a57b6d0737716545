/**
 * The entry of the option for queues. Every command loads it, so it only names the classes that do the work.
 */
package io.lograft.options.queues;
