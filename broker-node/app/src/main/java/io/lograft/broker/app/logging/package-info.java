/**
 * How brokers and commands write their own log lines. Logback finds {@link io.lograft.broker.app.logging.LoggingSetup}
 * when the first line is logged.
 */
package io.lograft.broker.app.logging;
