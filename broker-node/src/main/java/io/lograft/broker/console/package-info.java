/** The console: a page from the jar, and the JSON that it asks for. A client of its own broker through the SDK. */
package io.lograft.broker.console;
