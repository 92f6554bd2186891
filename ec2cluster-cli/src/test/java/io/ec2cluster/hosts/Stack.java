package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.testing.standin.TemplateStack;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.ssm.SsmClient;
import software.amazon.awssdk.services.ssm.model.ParameterType;

/** A stack of one of the templates, made by moto, whose instances are hosts. */
final class Stack {
  static final String NAME = "maindb";
  static final String APPLICATION_PASSWORD = "of-the-application";
  static final String ADMIN_PASSWORD = "of-the-administrator";

  /** The key among the parameters for a stack's name that is not its cluster's. */
  static final String OWN_NAME = "StackName";

  private static final String BUCKET = "programs";

  private final Vpc vpc;
  private final String name;
  private final TemplateStack stack;
  private final List<Host> hosts = new ArrayList<>();
  private final Map<String, String> edits = new HashMap<>();

  /**
   * Creates it, without starting its hosts.
   *
   * @param program the package or the jar, which goes to S3
   * @param parameters the template's, beside those of the network and the program. A {@code
   *     ClusterName} names the stack too
   */
  Stack(Vpc vpc, String template, Path program, Map<String, String> parameters)
      throws IOException, InterruptedException {
    this.vpc = vpc;
    this.name = nameIn(parameters);
    String key = program.getFileName().toString();
    try (S3Client s3 = vpc.client(S3Client.builder().forcePathStyle(true))) {
      s3.createBucket(request -> request.bucket(BUCKET));
      s3.putObject(request -> request.bucket(BUCKET).key(key), program);
    }
    Map<String, String> all = new HashMap<>();
    all.put("ProgramUrl", "s3://" + BUCKET + "/" + key);
    all.put("ProgramBucket", BUCKET);
    all.put("ProgramChecksum", Shell.run("sha256sum \"$1\" | cut -c -64", program));
    all.putAll(parameters);
    all.remove(OWN_NAME);
    String text =
        Files.readString(Program.deployOf(program).resolve("cloudformation/" + template + ".yaml"));
    if (template.equals(Engine.POSTGRES.id)) {
      text = text.replace("backup: {", "backup: {" + AwsGateway.PGBACKREST + ", ");
    }
    if (text.contains("ApplicationSecret")) {
      // moto 5.2.1 makes no secrets of a template.
      String arn = vpc.account().createSecret(name + "/app", own(name, APPLICATION_PASSWORD));
      text = text.replace("!Ref ApplicationSecret", arn).replace("${ApplicationSecret}", arn);
    }
    if ("yes".equals(parameters.get("Certificates"))) {
      String authority = "ec2cluster/" + name + "/authority";
      try (SecretsManagerClient secrets = vpc.client(SecretsManagerClient.builder())) {
        String arn = secrets.createSecret(request -> request.name(authority)).arn();
        text = text.replace("!Ref AuthoritySecret", '"' + arn + '"');
      }
    }
    this.stack = TemplateStack.create(vpc.moto(), Vpc.REGION, name, text, all);
  }

  private static String nameIn(Map<String, String> parameters) {
    return parameters.getOrDefault(OWN_NAME, parameters.getOrDefault("ClusterName", NAME));
  }

  /** A second stack shares no password and no host's name with the first. */
  private static String own(String stack, String ofTheFirst) {
    return stack.equals(NAME) ? ofTheFirst : ofTheFirst + "-" + stack;
  }

  private static void createAdminSecret(Vpc vpc, String stack) {
    vpc.account().createSecret("ec2cluster/" + stack + "/users/admin", own(stack, ADMIN_PASSWORD));
  }

  /** The stack of Postgres or Redis, with only the parameters that have no default. */
  static Stack of(Vpc vpc, Engine engine, Path program) throws IOException, InterruptedException {
    return of(vpc, engine, program, Map.of());
  }

  /** The same with further parameters, or other values. */
  static Stack of(Vpc vpc, Engine engine, Path program, Map<String, String> more)
      throws IOException, InterruptedException {
    createAdminSecret(vpc, nameIn(more));
    return withoutAdmin(vpc, engine, program, more);
  }

  /** One that an earlier template has made: an update has added a secret and a parameter. */
  static Stack earlier(Vpc vpc, Engine engine, Path program, Map<String, String> more)
      throws IOException, InterruptedException {
    Stack stack = withoutAdmin(vpc, engine, program, more);
    // The user data compares whole seconds.
    Thread.sleep(1000);
    createAdminSecret(vpc, nameIn(more));
    String pooler = "/ec2cluster/" + nameIn(more) + "/pooler";
    try (SsmClient ssm = vpc.client(SsmClient.builder())) {
      ssm.deleteParameter(request -> request.name(pooler));
      ssm.putParameter(
          request -> request.name(pooler).type(ParameterType.STRING).value("statements"));
    }
    return stack;
  }

  private static Stack withoutAdmin(Vpc vpc, Engine engine, Path program, Map<String, String> more)
      throws IOException, InterruptedException {
    String parameter = "/ec2cluster/" + nameIn(more) + "/password";
    String password = own(nameIn(more), "of-members");
    try (SsmClient ssm = vpc.client(SsmClient.builder())) {
      ssm.putParameter(
          request -> request.name(parameter).type(ParameterType.SECURE_STRING).value(password));
    }
    Map<String, String> parameters = new HashMap<>();
    parameters.put("ClusterName", NAME);
    parameters.put("HostedZone", Vpc.ZONE);
    parameters.put("HostedZoneId", Vpc.ZONE_ID);
    parameters.put("PasswordParameter", parameter);
    parameters.putAll(more);
    return new Stack(vpc, engine.id, program, parameters);
  }

  /**
   * Boots a host for each instance of the group that has none, and runs the user data there.
   *
   * @param dataFolder where each has its volume
   * @return the new hosts
   */
  List<Host> launch(String dataFolder) throws InterruptedException {
    List<Host> launched = boot(dataFolder);
    launched.forEach(ClassArchive::offer);
    Await.each(launched, host -> host.run("bash /root/user-data"));
    launched.forEach(ClassArchive::install);
    return launched;
  }

  /** The same, but the user data is only put at {@code /root/user-data}. */
  List<Host> boot(String dataFolder) throws InterruptedException {
    String userData = userData();
    List<Host> launched = new ArrayList<>();
    for (String id : TemplateStack.all(stack.group(), "//Instances/member/InstanceId")) {
      if (hosts.stream().noneMatch(host -> host.instanceId().equals(id))) {
        Host host = vpc.host(own(name, "node" + (hosts.size() + 1)), id);
        hosts.add(host);
        launched.add(host);
      }
    }
    Await.each(
        launched,
        host -> {
          host.attachVolume(dataFolder);
          host.boot();
          host.write("/root/user-data", userData);
        });
    return launched;
  }

  /** Replaces a text in the user data of the hosts that boot from now on. */
  void editUserData(String text, String replacement) {
    edits.put(text, replacement);
  }

  private String userData() throws InterruptedException {
    String script = stack.userData();
    for (Map.Entry<String, String> edit : edits.entrySet()) {
      assertThat(script).contains(edit.getKey());
      script = script.replace(edit.getKey(), edit.getValue());
    }
    return script;
  }

  /** The group ends a host's instance, and starts another one, which has no host yet. */
  void terminate(Host host) {
    try (AutoScalingClient groups = vpc.client(AutoScalingClient.builder())) {
      groups.terminateInstanceInAutoScalingGroup(
          request -> request.instanceId(host.instanceId()).shouldDecrementDesiredCapacity(false));
    }
    host.powerOff();
  }

  /** What a host has told the stack and the group, such as {@code maindb-arrival CONTINUE}. */
  static List<String> signals(Vpc vpc, Host host) {
    return vpc.gateway().signals().stream()
        .filter(signal -> signal.containsValue(host.instanceId()))
        .filter(signal -> !signal.containsValue("RecordLifecycleActionHeartbeat"))
        .map(
            signal ->
                signal.containsKey("Status")
                    ? signal.get("LogicalResourceId") + " " + signal.get("Status")
                    : signal.get("LifecycleHookName") + " " + signal.get("LifecycleActionResult"))
        .toList();
  }

  String output(String key) throws InterruptedException {
    return stack.output(key);
  }

  /** Changes the size of the group, as its replacement of an instance does for a while. */
  void resize(int size) {
    try (AutoScalingClient groups = vpc.client(AutoScalingClient.builder())) {
      groups.updateAutoScalingGroup(
          request -> request.autoScalingGroupName(name).maxSize(size).desiredCapacity(size));
    }
  }
}
