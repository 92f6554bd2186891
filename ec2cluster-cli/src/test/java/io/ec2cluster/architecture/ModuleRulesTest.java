package io.ec2cluster.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.ec2cluster.cli.internal.plugin.PublicPackageRules;
import io.ec2cluster.internal.store.RoleWriter;
import io.ec2cluster.internal.store.record.RoleRecordBuilder;
import io.ec2cluster.internal.store.record.RoleState;
import io.ec2cluster.spi.EngineNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Who may use whom. */
@AnalyzeClasses(packages = "io.ec2cluster", importOptions = ImportOption.DoNotIncludeTests.class)
class ModuleRulesTest {
  private static final List<String> ENGINES = List.of("postgres", "redis", "rds", "etcd", "elb");

  /** The packages directly below core's {@code internal}. Each may use those before it. */
  private static final List<String> LAYERS =
      List.of(
          "os",
          "settings",
          "cloud",
          "store",
          "plan",
          "primary",
          "backup",
          "health",
          "commands",
          "agent",
          "demo");

  /**
   * What the manual and the examples need, directly or through signatures, with the exceptions and
   * the classes that are loaded by name.
   */
  private static final String PUBLIC_TYPES =
      """
      io.ec2cluster: AgentView DeadlineException Ec2Cluster Ec2ClusterException EnvironmentException
          InterruptedOperationException Outcome ProgressListener RefusedException Report Time
          UsageException
      io.ec2cluster.agent: Task
      io.ec2cluster.api: ClusterHealth ClusterView Election FailoverStatus Node Primary Replica
          Subscription
      io.ec2cluster.aws: AwsAttempts AwsCall AwsClients AwsCloud AwsRetry
      io.ec2cluster.cli: Main
      io.ec2cluster.config: AgentSettings BackupSettings CertificateSettings ClusterSettings
          ClusterSettingsBuilder Configuration ConfigurationException ConfigurationProblem
          ConfigurationScope DataSize EffectiveSetting Hook Hooks InvalidSettingException NoSettings
          PasswordReference ScheduleForm ScheduledJob Secret Setting SharedKey Template
          TemplateSyntax
      io.ec2cluster.coordination: Coordination Lease LeaseLostException Leases RecordKey RecordStore
          RecordTable StoredRecord
      io.ec2cluster.dns: Change ChangeBatch ChangeConflictException DnsName HostedZone RecordSet
          RecordType Weighted
      io.ec2cluster.doctor: DoctorReport Finding HealthCheck HealthFinding Inspection
      io.ec2cluster.elb: Elb ElbModule
      io.ec2cluster.etcd: Etcd EtcdModule
      io.ec2cluster.host: Machine OwnedFiles ServerKill UserRights
      io.ec2cluster.metadata: InstanceMetadata MetadataSource
      io.ec2cluster.postgres: ClusterDataSource Driver MigrateCompareOptions MigrateEndOptions
          MigrateStartOptions MigrateSwitchOptions PostgresEngine PostgresSettings SlotsPruneOptions
          StandbyDetachOptions StandbyPromoteOptions StandbyStartOptions UpgradeMajorOptions
      io.ec2cluster.rds: Rds RdsModule
      io.ec2cluster.redis: RedisEngine RedisSettings
      io.ec2cluster.role: BackupOptions BackupReleaseOptions FailoverPauseOptions HandoverOptions
          InitOptions LeaseCheckOptions LeaseCheckReport LeaseMoveOptions LeaseRefoundOptions
          LeaseReleaseOptions LeaseReport LeaveOptions NodeData OwnerLife OwnerLiveness
          PoolCheckOptions PoolLeaveOptions PromoteOptions RejoinOptions RestartOptions
          RestoreOptions Role RoleNames StatusOptions StatusReport StorageReport
      io.ec2cluster.script: ScriptEngine ScriptSettings
      io.ec2cluster.spi: Action Assignment Backups Change ChangeEffects Check Choice ClientSessions
          Cloud ClusterAddress Command CommandResult Commands DivergedException EmptyReturn
          EngineCatalog EngineModule EngineNode Fencing Follower Forwarding InstanceState IoAction
          Maintenance ManagedPooler Member Operation OperationContext Plan PlanItem Pooler Position
          Presence PrimaryLocation Probe Query Rejoining RemoteShell Reply RoleEngine
          ServerCertificate Service SharedSecret Standing Step StepContext
      io.ec2cluster.testing: FakeHostedZone FakeOperationContext TestCluster
      """;

  private static final String[] WRITERS_OF_THE_RECORD = {
    "io.ec2cluster.internal.store",
    "io.ec2cluster.internal.store.record",
    "io.ec2cluster.internal.primary.election"
  };

  private static final DescribedPredicate<JavaClass> OURS = resideInAPackage("io.ec2cluster..");
  private static final DescribedPredicate<JavaClass> INTERNAL =
      resideInAPackage("io.ec2cluster..internal..");
  private static final DescribedPredicate<JavaClass> CONTRACTS =
      resideInAnyPackage("io.ec2cluster.testing.contract", "io.ec2cluster.testing.standin");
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
  static final ArchRule COMMAND_LINE_KNOWS_NO_ENGINE =
      noClasses().that(CLI).should().dependOnClassesThat(ENGINE);

  /**
   * With two processors it has one thread, which any task that waits would take from all others.
   */
  @ArchTest
  static final ArchRule NOTHING_RUNS_IN_THE_COMMON_POOL =
      noClasses()
          .should()
          .callMethodWhere(
              DescribedPredicate.<JavaMethodCall>describe(
                  "a future gets no executor",
                  call ->
                      call.getTargetOwner()
                              .getSimpleName()
                              .matches("CompletableFuture|CompletionStage")
                          && call.getName().matches(".*Async|delayedExecutor")
                          && !call.getTarget()
                              .getRawParameterTypes()
                              .getLast()
                              .isEquivalentTo(Executor.class)));

  @ArchTest static final ArchTests PLUG_INS = ArchTests.in(PublicPackageRules.class);

  @ArchTest
  static void enginesUseOnlyCore(JavaClasses all) {
    for (String engine : ENGINES) {
      DescribedPredicate<JavaClass> itself = resideInAPackage(packagesOf(engine));
      noClasses()
          .that(itself)
          .should()
          .dependOnClassesThat(CLI.or(ENGINE.and(DescribedPredicate.not(itself))))
          .check(all);
    }
  }

  @ArchTest
  static void coresInsideHasOnlyTheLayers(JavaClasses all) {
    assertThat(all.getPackage("io.ec2cluster.internal").getSubpackages())
        .extracting(JavaPackage::getRelativeName)
        .containsExactlyInAnyOrderElementsOf(LAYERS);
  }

  @ArchTest
  static void importsLeadOnlyDownwards(JavaClasses all) {
    String[] layers =
        LAYERS.stream().map(layer -> packagesOf("internal." + layer)).toArray(String[]::new);
    for (int above = 1; above < layers.length; above++) {
      noClasses()
          .that()
          .resideInAPackage(layers[above - 1])
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(Arrays.copyOfRange(layers, above, layers.length))
          .check(all);
    }
  }

  @ArchTest
  static void onlyTheListedTypesArePublic(JavaClasses all) {
    List<String> listed = new ArrayList<>();
    String prefix = "";
    for (String word :
        Splitter.on(CharMatcher.whitespace()).omitEmptyStrings().split(PUBLIC_TYPES)) {
      if (word.endsWith(":")) {
        prefix = word.replace(':', '.');
      } else {
        listed.add(prefix + word);
      }
    }

    assertThat(all.stream().filter(type -> type.isTopLevelClass() && isExported(type)))
        .extracting(JavaClass::getName)
        .containsExactlyInAnyOrderElementsOf(listed);
  }

  @ArchTest
  static void publicSignaturesShowNothingInternal(JavaClasses all) {
    assertThat(
            all.stream()
                .filter(ModuleRulesTest::isExported)
                .flatMap(type -> type.getMembers().stream())
                .filter(member -> member.getModifiers().contains(JavaModifier.PUBLIC))
                .filter(member -> member.getAllInvolvedRawTypes().stream().anyMatch(INTERNAL)))
        .isEmpty();
  }

  @ArchTest
  static final ArchRule NO_PACKAGES_KNOW_EACH_OTHER_IN_A_CIRCLE =
      slices().assignedFrom(new PackageSlices()).should().beFreeOfCycles();

  @ArchTest
  static final ArchRule AGENT_AND_PLANS_GO_BY_PHASES =
      noClasses()
          .that()
          .resideInAPackage("io.ec2cluster..internal..")
          .and()
          .resideOutsideOfPackages(WRITERS_OF_THE_RECORD)
          .and()
          .haveNameNotMatching(".*[.]RolePhase([$].*)?")
          .should()
          .accessFieldWhere(
              DescribedPredicate.describe(
                  "a RoleState",
                  access -> access.getTargetOwner().isEquivalentTo(RoleState.class)));

  @ArchTest
  static final ArchRule ONLY_STORE_AND_ELECTION_CHANGE_THE_RECORD =
      noClasses()
          .that()
          .resideOutsideOfPackages(WRITERS_OF_THE_RECORD)
          .should()
          .dependOnClassesThat()
          .belongToAnyOf(RoleRecordBuilder.class, RoleWriter.class);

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
                          "io.ec2cluster.internal.cloud.aws..",
                          "io.ec2cluster.internal.commands.volumes",
                          "io.ec2cluster.cli.internal.stack",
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

  private static boolean isExported(JavaClass type) {
    return !INTERNAL.or(CONTRACTS).test(type)
        && type.getModifiers().contains(JavaModifier.PUBLIC)
        && type.getEnclosingClass().map(ModuleRulesTest::isExported).orElse(true);
  }

  private static String packagesOf(String name) {
    return "io.ec2cluster." + name + "..";
  }
}
