/**
 * Names the options that the product has. Each is a module in the folder {@code options}.
 */
package io.lograft.options;
