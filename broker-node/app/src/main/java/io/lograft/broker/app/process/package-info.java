/**
 * The broker's process as the operating system sees it: its identity and state, and the cores, memory and files that
 * it may use.
 */
package io.lograft.broker.app.process;
