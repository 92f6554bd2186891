package io.ec2cluster.postgres.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RefusedWritesLogParserTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          '%m [%p] %q%u@%d ' | 2027-01-02 09:11:56.969 UTC [12173] app@app ERROR:  MESSAGE
          %t:%r:%u@%d:%p:    | 2027-01-02 09:11:56 UTC:127.0.0.1(57890):app@app:12173:ERROR:  25006: MESSAGE
          '%m [%l] %7p '     | 2027-01-02 09:11:56.969 UTC [4]   12173 ERROR:  MESSAGE
          '%p '              | 12173 ERROR:  MESSAGE
          ''                 | 2027-01-02 09:11:56.969 UTC,"app","app",12173,"127.0.0.1:57890",6b38bf5c.2f8d,1,"DELETE",2027-01-02 09:11:56 UTC,2/2,0,ERROR,25006,"MESSAGE",,
          '%p '              | {"timestamp":"2027-01-02 09:11:56.969 UTC","user":"app","pid":12173,"error_severity":"ERROR","message":"MESSAGE","query_id":0}
          """)
  void findsTheProcessOfARefusedWriteAndOfNoOtherError(String prefix, String line) {
    RefusedWritesLogParser writes = new RefusedWritesLogParser(prefix);

    assertThat(
            writes.processesIn(
                line.replace("MESSAGE", "cannot execute DELETE in a read-only transaction")))
        .containsExactly(12173);
    assertThat(writes.processesIn(line.replace("MESSAGE", "division by zero"))).isEmpty();
  }
}
