package io.ec2cluster.internal.cloud.aws;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Resources;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.NodeList;

/** What core's POM does to the SDK of an application. */
class SdkDependenciesTest {
  private static final String OF_SDK =
      "/project/dependencies/dependency[groupId='software.amazon.awssdk'][not(scope='test')]";

  /**
   * Most clients get these only through another library. A client of ours that names one is as near
   * to the application, and can win: SQS 2.29 then fails in a later {@code checksums}.
   */
  private static final Set<String> INDIRECT =
      Set.of(
          "checksums",
          "checksums-spi",
          "profiles",
          "retries",
          "third-party-jackson-core",
          "utils-lite");

  @Test
  void excludesWhatWouldDisplaceAPartOfItAndNothingElse() throws Exception {
    String own = Path.of("pom.xml").toUri().toString();
    List<String> clients = artifacts(own, OF_SDK);

    assertThat(clients).startsWith("secretsmanager").contains("route53", "s3");
    for (String client : clients) {
      String pom = "META-INF/maven/software.amazon.awssdk/" + client + "/pom.xml";
      List<String> named = artifacts(Resources.getResource(pom).toString(), OF_SDK);
      assertThat(artifacts(own, OF_SDK + "[artifactId='" + client + "']/exclusions/exclusion"))
          .as(client)
          .containsExactlyInAnyOrderElementsOf(named.stream().filter(INDIRECT::contains).toList());
    }
  }

  private static List<String> artifacts(String uri, String path) throws Exception {
    NodeList found =
        (NodeList)
            XPathFactory.newInstance()
                .newXPath()
                .evaluate(
                    path + "/artifactId",
                    DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(uri),
                    XPathConstants.NODESET);
    return IntStream.range(0, found.getLength())
        .mapToObj(i -> found.item(i).getTextContent())
        .toList();
  }
}
