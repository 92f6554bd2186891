package io.ec2cluster.testing.standin;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

/**
 * A stack that moto makes of a CloudFormation template, in its default network, and a look at what
 * it consists of.
 */
public final class TemplateStack {
  private final MotoAccount account;
  private final String name;

  private TemplateStack(MotoServer moto, String region, String name) {
    this.account = new MotoAccount(moto, region);
    this.name = name;
  }

  /**
   * Makes one.
   *
   * @param template the template's text
   * @param name the stack's, of which there must be none yet
   * @param parameters those beside {@code VpcId} and three {@code SubnetIds}
   * @throws AssertionError if moto refuses
   */
  public static TemplateStack create(
      MotoServer moto, String region, String name, String template, Map<String, String> parameters)
      throws InterruptedException {
    TemplateStack stack = new TemplateStack(moto, region, name);
    stack.create(template, parameters);
    return stack;
  }

  private void create(String template, Map<String, String> more) throws InterruptedException {
    Map<String, String> parameters = new LinkedHashMap<>(more);
    String vpc =
        only(
            account.ask(
                "ec2",
                "DescribeVpcs",
                Map.of("Filter.1.Name", "is-default", "Filter.1.Value.1", "true")),
            "//vpcSet/item/vpcId");
    List<String> subnets =
        all(
            account.ask(
                "ec2",
                "DescribeSubnets",
                Map.of("Filter.1.Name", "vpc-id", "Filter.1.Value.1", vpc)),
            "//subnetSet/item/subnetId");
    parameters.put("VpcId", vpc);
    parameters.put("SubnetIds", String.join(",", subnets.subList(0, 3)));
    Map<String, String> form = new LinkedHashMap<>();
    form.put("StackName", name);
    form.put("Capabilities.member.1", "CAPABILITY_IAM");
    form.put("TemplateBody", template);
    int number = 0;
    for (Map.Entry<String, String> parameter : parameters.entrySet()) {
      number++;
      form.put("Parameters.member." + number + ".ParameterKey", parameter.getKey());
      form.put("Parameters.member." + number + ".ParameterValue", parameter.getValue());
    }
    account.ask("cloudformation", "CreateStack", form);
  }

  /** One of its outputs; those of resources' ids are the only way to them that moto tells whole. */
  public String output(String key) throws InterruptedException {
    String answer = account.ask("cloudformation", "DescribeStacks", Map.of("StackName", name));
    return only(answer, "//Outputs/member[OutputKey='%s']/OutputValue".formatted(key));
  }

  /** Its Auto Scaling group, the output {@code Group}, as the API describes it. */
  public String group() throws InterruptedException {
    return account.ask(
        "autoscaling",
        "DescribeAutoScalingGroups",
        Map.of("AutoScalingGroupNames.member.1", output("Group")));
  }

  /** The first version of the group's launch template, as the API describes it. */
  public String launchTemplate() throws InterruptedException {
    String id = all(group(), "//LaunchTemplate/LaunchTemplateId").get(0);
    return account.ask("ec2", "DescribeLaunchTemplateVersions", Map.of("LaunchTemplateId", id));
  }

  /** A security group that one of the outputs names, as the API describes it. */
  public String securityGroup(String key) throws InterruptedException {
    return account.ask("ec2", "DescribeSecurityGroups", Map.of("GroupId.1", output(key)));
  }

  /** What instances get as user data. */
  public String userData() throws InterruptedException {
    String encoded = only(launchTemplate(), "//launchTemplateData/userData");
    return new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
  }

  /**
   * Runs a function of the package's set-up with the parameters of some user data.
   *
   * @param folder stands for {@code /etc/ec2cluster}
   */
  public static void runSetUp(String userData, String function, Path folder)
      throws IOException, InterruptedException {
    String script =
        userData.substring(0, userData.indexOf("# Generated from"))
            + ". ../ec2cluster-cli/deploy/set-up.sh; etc=$0; "
            + function;
    Process shell =
        new ProcessBuilder("bash", "-euc", script, folder.toString())
            .redirectErrorStream(true)
            .start();
    String said = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (shell.waitFor() != 0) {
      throw new AssertionError(function + " has failed: " + said);
    }
  }

  /** A policy that stands in its role, the output {@code Role}. */
  public IamPolicy policy(String policyName) throws IOException, InterruptedException {
    String arn = output("Role");
    String role = arn.substring(arn.lastIndexOf('/') + 1);
    return IamPolicy.parse(account.policy(role, policyName).toString());
  }

  /** The texts that an XPath without namespaces finds. */
  public static List<String> all(String xml, String path) {
    try {
      NodeList found =
          (NodeList)
              XPathFactory.newInstance()
                  .newXPath()
                  .evaluate(
                      path,
                      new InputSource(new StringReader(xml.replaceAll(" xmlns=\"[^\"]*\"", ""))),
                      XPathConstants.NODESET);
      List<String> texts = new ArrayList<>();
      for (int i = 0; i < found.getLength(); i++) {
        texts.add(found.item(i).getTextContent().strip());
      }
      return texts;
    } catch (XPathExpressionException unreadable) {
      throw new AssertionError("no XML, or no path " + path + ": " + xml, unreadable);
    }
  }

  private static String only(String xml, String path) {
    List<String> found = all(xml, path);
    if (found.size() != 1) {
      throw new AssertionError("one " + path + " was expected in " + xml);
    }
    return found.get(0);
  }
}
