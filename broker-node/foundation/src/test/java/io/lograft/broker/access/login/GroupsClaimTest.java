package io.lograft.broker.access.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.util.JSONObjectUtils;
import io.lograft.broker.access.RequestFailedException;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupsClaimTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            groups                      | {"groups": ["/b", "/a", "/b", ""]}                    | /a;/b
            groups                      | {"groups": "Domain Users"}                            | Domain Users
            groups                      | {"groups": [17]}                                      | 17
            groups                      | {"groups": null}                                      | ''
            groups                      | {"roles": ["a"], "_claim_names": {"other": "src1"}}   | ''
            roles                       | {"roles": ["a"], "_claim_names": {"groups": "src1"}}  | a
            roles                       | {"hasgroups": true}                                   | ''
            realm_access.roles          | {"realm_access": {"roles": ["a"]}}                    | a
            realm_access.roles          | {"realm_access": "a"}                                 | ''
            https://example.com/groups  | {"https://example.com/groups": ["a"]}                 | a
            resource_access.x.y.roles   | {"resource_access": {"x.y": {"roles": ["a"]}}}        | a
            """)
    void groupsAreReadAsIssuersWriteThem(String path, String claims, String expected) throws ParseException {
        assertThat(String.join(
                        ";",
                        new GroupsClaim(path).in(JSONObjectUtils.parse(claims)).names()))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"_claim_names": {"groups": "src1"}} | too many groups
            {"hasgroups": true}                  | too many groups
            {"groups": {"billing": true}}        | neither
            {"groups": ["a", {"name": "b"}]}     | neither
            {"groups": ["a", null]}              | neither
            """)
    void aTokenWhoseGroupsCannotAllBeReadIsRefused(String claims, String cause) {
        assertThatThrownBy(() -> new GroupsClaim("groups").in(JSONObjectUtils.parse(claims)))
                .isInstanceOf(RequestFailedException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void aTokenBeyondALimitIsRefusedRatherThanCut() {
        GroupsClaim claim = new GroupsClaim("groups");

        assertThat(claim.in(withGroups(1_000)).names()).hasSize(1_000);
        assertThatThrownBy(() -> claim.in(withGroups(1_001))).hasMessageContaining("1001 groups");
        assertThatThrownBy(() -> claim.in(Map.of("groups", List.of("ü".repeat(6_000)))))
                .hasMessageContaining("36000 characters");
    }

    private static Map<String, Object> withGroups(int count) {
        return Map.of(
                "groups", IntStream.range(0, count).mapToObj(i -> "team-" + i).toList());
    }
}
