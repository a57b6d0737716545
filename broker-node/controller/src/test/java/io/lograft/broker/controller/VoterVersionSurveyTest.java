package io.lograft.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.ratis.Voter;
import io.lograft.proto.v1.DescribeVoterResponse;
import org.junit.jupiter.api.Test;

final class VoterVersionSurveyTest {
    private static final String ADDRESS = "2@two:7401/7400#";
    private static final Voter VOTER = Voter.parse(ADDRESS + "a".repeat(12));

    @Test
    void onlyANewBuildWithTheVotersDirectoryCounts() {
        assertThat(counts(ADDRESS + "a".repeat(32), MetadataVersion.LATEST)).isTrue();
        assertThat(counts(ADDRESS + "a".repeat(32), 0)).isFalse();
        assertThat(counts(ADDRESS + "b".repeat(32), MetadataVersion.LATEST)).isFalse();
        assertThat(counts("", MetadataVersion.LATEST)).isFalse();
    }

    private static boolean counts(String self, int metadataVersion) {
        return VoterVersionSurvey.canVoteUpgraded(
                VOTER,
                DescribeVoterResponse.newBuilder()
                        .setSelf(self)
                        .setMetadataVersion(metadataVersion)
                        .build());
    }
}
