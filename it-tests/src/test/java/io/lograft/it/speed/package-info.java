/**
 * Measurements with brokers that {@code bin/lograft} starts. They print figures, and run only when they are named, as in
 * {@code bin/test ManyCoresBench}.
 */
package io.lograft.it.speed;
