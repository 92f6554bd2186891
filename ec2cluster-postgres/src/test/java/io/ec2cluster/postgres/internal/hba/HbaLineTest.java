package io.ec2cluster.postgres.internal.hba;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HbaLineTest {
  /** Lines for every version. {@link HbaLineIT} gives them to real servers. */
  static final List<String> RIGHT =
      """
      host app app 10.0.0.0/8 scram-sha-256
      host\tall\tall\t10.0.0.0 255.0.0.0\tmd5  # the "office
      host a,b, c +staff,"x y" fd00::/8 password
      host "all" "a""b#c" ::1 ffff:ffff:: trust
      host sameuser all ::ffff:10.0.0.0/104 md5
      hostnossl all all 0.0.0.0/0 reject
      host replication all samenet md5
      host all "@x" .example.com ident map=m
      host all all db-1.example.com md5
      local all all peer map=staff
      local all all ident
      hostssl all all all cert map=m
      host all all all ldap ldapserver=l ldapprefix="cn=" ldapsuffix=", dc=x" ldapport=389
      host all all all ldap ldapserver=l ldapbasedn="dc=x" ldapbindpasswd="a b" ldapsearchfilter=(x)
      host all all all ldap ldapurl="ldap://l:389/dc=x?uid?sub"
      host all all all radius radiusservers="192.0.2.1,192.0.2.2" radiussecrets="a,b" radiusports=1
      host all all all pam pamservice=pg
      host all all all gss include_realm=0 krb_realm=X
      """
          .lines()
          .toList();

  @Test
  void rightLinesAreKeptAsTheyAre() {
    for (String line : RIGHT) {
      HbaLine parsed = HbaLine.parse(" " + line + "\r\n");

      parsed.requireVersion(11);
      parsed.requireVersion(18);
      assertThat(parsed.text()).isEqualTo(line);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          `` | found the end of the line, expected a type
          `# ec2cluster end` | found the end of the line, expected a type
          include other.conf | found 'include', expected a type
          HOST a a all md5 | found 'HOST'
          host,local a a all md5 | write a line for each
          host app | expected a user
          host app app md5 | found 'md5', expected an address
          host app app 10.0.0.0/8 | found the end of the line, expected a method
          host app app 10.0.0.1 md5 | write 10.0.0.1/32 for one host
          host app app ::1 255.0.0.0 md5 | a mask for ::1
          host app app 10.0.0.256 md5 | found '10.0.0.256', expected an address
          host app app 10.0.0x0 md5 | expected an address
          host app app 010.0.0.0/8 md5 | expected an address
          host app app example.com/8 md5 | expected an address
          host app app *.example.com md5 | expected an address
          host app app ::/129 md5 | 0 to 128
          host app app 10.0.0.0/8,10.1.0.0/8 md5 | write a line for each
          host app app all scram-sha256 | found 'scram-sha256', expected a method
          host app app all sspi | expected a method
          local app app 10.0.0.0/8 md5 | a local line has no address
          host app app all peer | expected type local
          host app app all cert | expected type hostssl
          local app app gss | expected type host
          host app app all md5 map=x | expected nothing behind md5
          host app app all md5 clientcert=verify-ca | needs type hostssl
          hostssl app app all cert clientcert=verify-ca | expected verify-full
          hostssl app app all md5 clientname=cn | CN or DN
          host "app app all md5 | not closed
          host app app all md5 # \\ | backslash
          host @dbs app all md5 | names a file
          host app /(?<a>x) all md5 | a regular expression
          host app /(x all md5 | a regular expression
          host app\u00a0app all md5 | no-break
          host a a all ldap ldapserver=l | ldapbasedn, ldapprefix or ldapsuffix
          host a a all ldap ldapprefix=a ldapurl=ldap://l/dc=x | one of both ways
          host a a all ldap ldapurl=ldap://l/dc=x?uid ldapsearchfilter=x | one of both
          host a a all ldap ldapurl=http://l/dc=x | expected ldap://
          host a a all ldap ldapurl="ldap://l/dc=x?,?sub" | expected ldap://
          host a a all ldap ldapprefix=a ldapport=x | a port
          host a a all radius radiusservers=192.0.2.1 | no option radiussecrets
          host a a all radius radiusservers=r.example.com radiussecrets=a | cannot resolve
          host a a all radius radiusservers=192.0.2.1 radiussecrets="a,b" | as many as
          host a a all oauth issuer=x | no option scope
          """)
  void wrongLineIsRefusedWithWhatWasFoundAndExpected(String line, String message) {
    assertThatExceptionOfType(InvalidHbaLineException.class)
        .isThrownBy(() -> HbaLine.parse(line))
        .withMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          hostgssenc a a all gss | 12 | 11
          hostssl a a all md5 clientcert=verify-full | 12 | 11
          hostssl a a all md5 clientcert=1 | 13 | 14
          hostssl a a all cert clientname=DN | 14 | 13
          host a "/^app_[a-z0-9_]{2,4}(\\d+)?$" all md5 | 16 | 15
          host a a all oauth issuer=x scope=y | 18 | 17
          """)
  void lineMayFitSomeVersionsOnly(String text, int fits, int other) {
    HbaLine line = HbaLine.parse(text);

    line.requireVersion(fits);
    assertThatExceptionOfType(InvalidHbaLineException.class)
        .isThrownBy(() -> line.requireVersion(other))
        .withMessageContaining(String.valueOf(other));
  }

  @Test
  void oauthNeedsAValidatorThatTheServerKnows() {
    HbaLine line = HbaLine.parse("host a a all oauth issuer=x scope=y");

    line.requireValidator("one");
    for (String libraries : List.of("", "one, two")) {
      assertThatExceptionOfType(InvalidHbaLineException.class)
          .isThrownBy(() -> line.requireValidator(libraries));
    }
  }

  @Test
  void messagesHoldNoSecretOfALine() {
    for (String options :
        List.of(
            "ldapbindpasswd=a geheim",
            "ldapbindpassword=geheim",
            "ldapbindpasswd geheim",
            "ldapbindpasswd" + "x".repeat(100) + "=geheim")) {
      String line = "host a a all ldap " + options;

      assertThatExceptionOfType(InvalidHbaLineException.class)
          .isThrownBy(() -> HbaLine.parse(line))
          .withMessageNotContaining("geheim");
      assertThat(HbaLine.place(List.of(line), 0)).doesNotContain("geheim");
    }
  }

  @Test
  void onlyLinesThatMayMatchTheServersUserCallForItsOwnLine() {
    assertThat(List.of("local all all md5", "local sameuser +a reject", "local all all peer map=m"))
        .allMatch(line -> HbaLine.parse(line).mayHinderPeer("postgres", "postgres"));
    assertThat(List.of("local all all peer", "local app all md5", "local all \"all\" md5"))
        .noneMatch(line -> HbaLine.parse(line).mayHinderPeer("postgres", "postgres"));
  }
}
