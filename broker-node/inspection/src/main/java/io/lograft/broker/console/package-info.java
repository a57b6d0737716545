/**
 * The web console: a page served from the jar, and its JSON API. It calls the local broker through the SDK, on behalf
 * of each user. {@code ConsoleApiRoutes} is the table of views and actions, and {@code ConsoleHandler} checks and
 * serves the requests.
 */
package io.lograft.broker.console;
