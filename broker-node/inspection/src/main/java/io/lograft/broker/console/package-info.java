/**
 * The console: a page from the jar, and the JSON that it asks for. A client of its own broker through the SDK, on behalf
 * of each user. {@code ConsoleApi} is the table of views and changes; {@code ConsoleHandler} guards and serves them.
 */
package io.lograft.broker.console;
