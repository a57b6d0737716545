/** Rights and quotas, for all protocols. Knows no network, and time by a clock that it is given. */
package io.lograft.broker.access;
