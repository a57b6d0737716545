package io.lograft.broker.controller;

import io.lograft.model.BrokerId;

/** The controller's comparison of the brokers' clocks, for simulations in other packages. */
public final class SimulatedSurvey {
    private final BrokerClockSkewDetector survey = new BrokerClockSkewDetector();

    /** A broker told its time of day. */
    public void heard(int broker, long wallMs, long nowMs) {
        survey.record(new BrokerId(broker), wallMs, nowMs);
    }

    /** What the controller tells the brokers. */
    public long agreedWallMs(long nowMs) {
        return survey.agreedWallMs(nowMs);
    }
}
