package io.lograft.broker.queue.runtime;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.lograft.proto.v1.AskAboutQueueResponse;
import io.lograft.proto.v1.QueuePartitionReport;

/**
 * Translates the answer to a queue's admin command for the brokers of 0.8.0, which know no {@code report}. Their messages
 * have the same field names as the report, so a new field of the report needs no change here. Pure.
 */
final class LegacyQueueAnswers {
    private LegacyQueueAnswers() {}

    static AskAboutQueueResponse withOldFields(AskAboutQueueResponse answer) {
        QueuePartitionReport report = answer.getReport();
        AskAboutQueueResponse.Builder old = answer.toBuilder().setChangedCount(report.getChangedCount());
        copyByName(report, old.getStatusBuilder().setHasOwnProgress(answer.getHasOwnProgress()));
        report.getHoldupsList().forEach(holdup -> copyByName(holdup, old.addHoldupsBuilder()));
        return old.build();
    }

    static AskAboutQueueResponse withReport(AskAboutQueueResponse old) {
        AskAboutQueueResponse.Builder answer =
                old.toBuilder().setHasOwnProgress(old.getStatus().getHasOwnProgress());
        QueuePartitionReport.Builder report = answer.getReportBuilder().setChangedCount(old.getChangedCount());
        copyByName(old.getStatus(), report);
        old.getHoldupsList().forEach(holdup -> copyByName(holdup, report.addHoldupsBuilder()));
        return answer.build();
    }

    private static void copyByName(Message from, Message.Builder to) {
        from.getAllFields().forEach((field, value) -> {
            FieldDescriptor namesake = to.getDescriptorForType().findFieldByName(field.getName());
            if (namesake != null) {
                to.setField(namesake, value);
            }
        });
    }
}
