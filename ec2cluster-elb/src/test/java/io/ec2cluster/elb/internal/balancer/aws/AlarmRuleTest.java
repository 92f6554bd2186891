package io.ec2cluster.elb.internal.balancer.aws;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AlarmRuleTest {
  @Test
  void namesAndArnsAreFoundWithOrWithoutQuotationMarks() {
    assertThat(
            AlarmRule.names(
                """
                (ALARM(web-5xx) OR OK( "slow (p99), AND more" )) AND NOT
                INSUFFICIENT_DATA("arn:aws:cloudwatch:eu-west-1:123456789012:alarm:a:b")
                OR AT_LEAST(50%, NOT OK, (one, "two, three")) OR FALSE OR ALARM(web-5xx)
                """))
        .containsExactly("web-5xx", "slow (p99), AND more", "a:b", "one", "two, three");
  }

  @Test
  void ruleWithAnUnknownFunctionNamesNothing() {
    assertThat(AlarmRule.names("ALARM(quick) OR MOST(slow, slower)")).isEmpty();
  }
}
