package io.ec2cluster.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The server's user cannot make root use a file: see "Files" in docs/operate/security.md. */
@AnalyzeClasses(packages = "io.ec2cluster", importOptions = ImportOption.DoNotIncludeTests.class)
class FileRulesTest {
  private static final Pattern OPENS_OR_CHANGES =
      anyOf(
          "Files#(read(String|All.*)|lines|new(In|Out|Buffered|Byte).*|write.*|copy|move)",
          "Files?#(create(?!Temp).*|delete.*|set.*|mkdirs?|renameTo|getFileAttributeView)",
          "(File(InputStream|OutputStream|Reader|Writer)|RandomAccessFile)#<init>",
          "FileChannel#open",
          "MoreFiles#(as|delete|touch).*");

  /** They use only /proc, the state directory or a temporary file of this process. */
  private static final Pattern NOT_AMONG_THE_SERVERS_FILES =
      anyOf(
          "MountPointCheck#isMountPoint",
          "(ResumeNote|SlotPruning|GroupDirectory|RepositoryNotes|SnapshotSeries)#.*",
          "Server#writeState",
          "RelaySocket#listen");

  private static final Pattern TEXT_OF_THE_SERVER =
      anyOf(
          "(RedisConf|Found|Entry)#(value|find)",
          "Directive#arguments",
          "ConfigFiles#(user|owned)Values",
          "ConfFile#values",
          "ServerConnection#(setting|tryRow)",
          "Files#readSymbolicLink");

  private static final Pattern MAKES_A_PATH = anyOf("Path#(of|resolve|resolveSibling)");
  private static final Pattern CHECKS =
      anyOf("UserRights#(find.*|readable|writable)", "PersistenceFiles#isPlain");

  private static final Pattern NEEDS_NO_CHECK =
      anyOf(
          // The caller checks the path.
          "LayoutFinder#(normal|logFile|directoryIn)",
          "DebianCluster#at",
          "RedisConf#workingDirectory",
          "Tablespaces#(places|local)",
          // The path is only compared, or left to a program of the server's user.
          "ConfigFiles#owned",
          "ShutdownSave#of",
          // The path has a fixed name.
          "ReplicationStatusReader#recoveryConfTarget",
          "DataDirectory#preparedRole",
          "StandbyConfig#writtenHost",
          "PgRewind#fromArchive",
          "AclRuleValidator#run",
          "ScratchServer#configure",
          "Reload#trySettings");

  @ArchTest
  static void enginesOpenAndChangeFilesOnlyThroughOwnedFiles(JavaClasses all) {
    assertThat(methodsThatUse(all, OPENS_OR_CHANGES).map(FileRulesTest::name))
        .isNotEmpty()
        .allMatch(NOT_AMONG_THE_SERVERS_FILES.asMatchPredicate(), "uses OwnedFiles");
  }

  @ArchTest
  static void pathsFromTheServerPassUserRights(JavaClasses all) {
    assertThat(
            methodsThatUse(all, TEXT_OF_THE_SERVER)
                .filter(method -> uses(method, MAKES_A_PATH) && !uses(method, CHECKS))
                .map(FileRulesTest::name))
        .isNotEmpty()
        .allMatch(NEEDS_NO_CHECK.asMatchPredicate(), "asks UserRights");
  }

  private static Stream<JavaCodeUnit> methodsThatUse(JavaClasses all, Pattern targets) {
    return all.stream()
        .filter(
            type -> type.getName().matches("io.ec2cluster.(postgres|redis|etcd)(?!.*[Dd]emo).*"))
        .flatMap(type -> type.getCodeUnits().stream())
        .filter(method -> uses(method, targets));
  }

  private static boolean uses(JavaCodeUnit method, Pattern targets) {
    return method.getAccessesFromSelf().stream()
        .map(FileRulesTest::target)
        .anyMatch(targets.asMatchPredicate());
  }

  private static String target(JavaAccess<?> access) {
    return access.getTargetOwner().getSimpleName() + "#" + access.getName();
  }

  private static String name(JavaCodeUnit method) {
    return method.getOwner().getSimpleName() + "#" + method.getName();
  }

  private static Pattern anyOf(String... patterns) {
    return Pattern.compile(String.join("|", patterns));
  }
}
