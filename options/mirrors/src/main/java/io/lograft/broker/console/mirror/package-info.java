/**
 * The web console's routes for mirrors. Like the rest of the console, they call the brokers through the SDK.
 */
package io.lograft.broker.console.mirror;
