package io.ec2cluster.e2e.redis;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.redis.RedisNodes.Node;
import io.ec2cluster.e2e.support.AwsFixture;
import io.ec2cluster.testing.standin.MotoAccount;
import io.ec2cluster.testing.standin.MotoExtension;
import io.ec2cluster.testing.standin.MotoServer;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** A bucket in which a node could delete its backups for good. */
@Tag("ci")
@Timeout(240)
@ExtendWith(MotoExtension.class)
class BackupBucketIT {
  @Test
  void noClusterIsFoundedWithItButAnExistingOneGoesOn(MotoServer moto) throws Exception {
    String bucket = "bucket-" + UUID.randomUUID();
    MotoAccount account = new MotoAccount(moto, "us-east-1");
    account.createBucket(bucket);
    try (AwsFixture aws = new AwsFixture(moto)) {
      Map<String, String> environment = new HashMap<>(aws.environment());
      environment.put("AWS_ENDPOINT_URL_S3", moto.endpoint().toString());
      try (RedisNodes nodes = new RedisNodes(environment)) {
        Node node = nodes.node(11, aws.runInstances(1).get(0));
        String backup = "backup: {to: \"s3://" + bucket + "/maindb\"}\n";
        Files.writeString(node.folder().resolve("config.yaml"), backup, APPEND);

        assertThat(nodes.run(node, "init").expect(3).toString()).contains("put-bucket-versioning");

        account.setVersioning(bucket, "Enabled");
        nodes.run(node, "init").expect(0);
        account.setVersioning(bucket, "Suspended");
        nodes.run(node, "init").expect(0);
        nodes.run(node, "backup", "now").expect(0);
        assertThat(nodes.run(node, "doctor").toString()).contains("has no versioning");
      }
    }
  }
}
