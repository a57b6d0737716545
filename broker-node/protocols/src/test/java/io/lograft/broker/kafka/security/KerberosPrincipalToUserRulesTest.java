package io.lograft.broker.kafka.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KerberosPrincipalToUserRulesTest {
    private static final KerberosPrincipalToUserRules RULES = KerberosPrincipalToUserRules.parse(
            "RULE:[1:$1@$0](.*@CORP)s/@.*///L , RULE:[2:$1-$2@$0](app-.*@CORP)s/@.*//,RULE:[1:$1@$0](.*@RAW),DEFAULT");

    @ParameterizedTest
    @CsvSource({"alice@SHOP, alice", "alice/host1@SHOP, alice", "Bob@CORP, bob", "app/billing@CORP, app-billing"})
    void theFirstRuleThatMatchesGivesTheName(String principal, String user) {
        assertThat(RULES.userOf(principal, "SHOP")).isEqualTo(user);
    }

    @ParameterizedTest
    @ValueSource(strings = {"alice@OTHER", "alice@RAW", "a/b/c@SHOP"})
    void otherPrincipalsHaveNoName(String principal) {
        assertThatThrownBy(() -> RULES.userOf(principal, "SHOP")).hasMessageContaining("no rule matches");
    }

    @Test
    void theRulesForCertificatesAreAnotherGrammar() {
        assertThatThrownBy(() -> KerberosPrincipalToUserRules.parse("RULE:^CN=(.*)$/$1/"))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
