package io.ec2cluster.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.ec2cluster.cli.plugin.PublicPackageRules;
import io.ec2cluster.role.RoleState;
import io.ec2cluster.spi.EngineNode;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Who may use whom. */
@AnalyzeClasses(packages = "io.ec2cluster", importOptions = ImportOption.DoNotIncludeTests.class)
class ModuleRulesTest {
  private static final List<String> ENGINES = List.of("postgres", "redis", "rds", "etcd", "elb");

  private static final DescribedPredicate<JavaClass> OURS = resideInAPackage("io.ec2cluster..");
  private static final DescribedPredicate<JavaClass> INTERNAL =
      resideInAPackage("io.ec2cluster.internal..")
          .and(
              DescribedPredicate.not(
                  resideInAnyPackage(
                      "io.ec2cluster.internal.shared..",
                      "io.ec2cluster.internal.authority",
                      "io.ec2cluster.internal.role.steps")));
  private static final DescribedPredicate<JavaClass> ENGINE =
      resideInAnyPackage(ENGINES.stream().map(ModuleRulesTest::packagesOf).toArray(String[]::new));
  private static final DescribedPredicate<JavaClass> CLI = resideInAPackage("io.ec2cluster.cli..");

  @ArchTest
  static final ArchRule CORE_KNOWS_NO_OTHER_MODULE =
      noClasses()
          .that(OURS.and(DescribedPredicate.not(ENGINE.or(CLI))))
          .should()
          .dependOnClassesThat(ENGINE.or(CLI));

  @ArchTest
  static final ArchRule COMMAND_LINE_USES_PUBLIC_OR_SHARED_CORE =
      noClasses().that(CLI).should().dependOnClassesThat(ENGINE.or(INTERNAL));

  @ArchTest static final ArchTests PLUG_INS = ArchTests.in(PublicPackageRules.class);

  @ArchTest
  static final ArchRule POSTGRES_USES_PUBLIC_OR_SHARED_CORE = usesPublicOrSharedCore("postgres");

  @ArchTest
  static final ArchRule REDIS_USES_PUBLIC_OR_SHARED_CORE = usesPublicOrSharedCore("redis");

  @ArchTest static final ArchRule RDS_USES_PUBLIC_OR_SHARED_CORE = usesPublicOrSharedCore("rds");
  @ArchTest static final ArchRule ETCD_USES_PUBLIC_OR_SHARED_CORE = usesPublicOrSharedCore("etcd");
  @ArchTest static final ArchRule ELB_USES_PUBLIC_OR_SHARED_CORE = usesPublicOrSharedCore("elb");

  @ArchTest
  static final ArchRule NO_PACKAGES_KNOW_EACH_OTHER_IN_A_CIRCLE =
      slices().assignedFrom(new PackageSlices()).should().beFreeOfCycles();

  @ArchTest
  static final ArchRule AGENT_AND_PLANS_GO_BY_PHASES =
      noClasses()
          .that()
          .resideInAPackage("io.ec2cluster..internal..")
          .and()
          .resideOutsideOfPackage("..role.phase")
          .should()
          .accessFieldWhere(
              DescribedPredicate.describe(
                  "a RoleState",
                  access -> access.getTargetOwner().isEquivalentTo(RoleState.class)));

  @ArchTest
  static final ArchRule ONE_CLASS_PROMOTES =
      noClasses()
          .that()
          .resideInAPackage("io.ec2cluster.internal..")
          .and()
          .doNotHaveSimpleName("Promotion")
          .should()
          .callMethod(EngineNode.class, "promote", Supplier.class);

  /** Its package-info.java says what it is for, and switches the null checks on. */
  @ArchTest
  static final ArchRule EVERY_PACKAGE_IS_DESCRIBED =
      classes()
          .that(OURS)
          .should(
              new ArchCondition<>("lie in a package with a package-info.java and @NullMarked") {
                @Override
                public void check(JavaClass type, ConditionEvents events) {
                  events.add(
                      new SimpleConditionEvent(
                          type,
                          type.getPackage().isAnnotatedWith(NullMarked.class),
                          type.getPackageName() + " of " + type.getSimpleName()));
                }
              });

  @ArchTest
  static final ArchRule AWS_SDK_STAYS_WHERE_IT_IS_NEEDED =
      noClasses()
          .that(
              OURS.and(
                  DescribedPredicate.not(
                      resideInAnyPackage(
                          "io.ec2cluster.aws..",
                          "io.ec2cluster.internal.aws..",
                          packagesOf("rds"),
                          packagesOf("etcd"),
                          packagesOf("elb")))))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("software.amazon..", "com.amazonaws..");

  @ArchTest
  static final ArchRule PUBLIC_SIGNATURES_USE_NO_LIBRARY =
      classes()
          .that()
          .resideInAnyPackage(
              "io.ec2cluster.spi..",
              "io.ec2cluster.role..",
              "io.ec2cluster.dns..",
              "io.ec2cluster.metadata..",
              "io.ec2cluster.coordination..")
          .and()
          .arePublic()
          .should(new LibraryFreeSignatures());

  @ArchTest
  static final ArchRule ONLY_MAIN_TOUCHES_THE_PROCESS =
      noClasses()
          .that(CLI)
          .and()
          .doNotHaveFullyQualifiedName("io.ec2cluster.cli.Main")
          .should()
          .accessClassesThat()
          .belongToAnyOf(System.class, Runtime.class);

  @ArchTest
  static final ArchRule NOBODY_ELSE_ENDS_THE_PROCESS =
      noClasses()
          .that(OURS)
          .and()
          .doNotHaveFullyQualifiedName("io.ec2cluster.cli.Main")
          .should()
          .callMethod(System.class, "exit", int.class)
          .orShould()
          .callMethod(Runtime.class, "halt", int.class);

  private static ArchRule usesPublicOrSharedCore(String engine) {
    DescribedPredicate<JavaClass> itself = resideInAPackage(packagesOf(engine));
    return noClasses()
        .that(itself)
        .should()
        .dependOnClassesThat(INTERNAL.or(CLI).or(ENGINE.and(DescribedPredicate.not(itself))));
  }

  private static String packagesOf(String engine) {
    return "io.ec2cluster." + engine + "..";
  }
}
