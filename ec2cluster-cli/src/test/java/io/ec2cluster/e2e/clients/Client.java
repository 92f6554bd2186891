package io.ec2cluster.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.documents.Document;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The clients that have a recipe in docs/applications/connecting.md. Each has a writer in {@code
 * src/test/clients}, in which the recipe can replace the lines from BEGIN DEFAULTS to END DEFAULTS.
 * Its two workers each write every 200 ms as the user "app", and print "ok" or "failed MESSAGE".
 */
public enum Client {
  PSYCOPG("psycopg", "psycopg.py"),
  NODE_POSTGRES("node-postgres", "node-postgres.js"),
  PGX("pgx", "pgx.go"),
  PGJDBC("pgjdbc", "jdbc.java"),
  /** Its recipe has nothing but the names, so both modes use it. The agents tell it the port. */
  OUR_DRIVER("Our JDBC driver", "jdbc.java"),
  REDIS_PY("redis-py", "redis-py.py"),
  IOREDIS("ioredis", "ioredis.js"),
  GO_REDIS("go-redis", "go-redis.go"),
  LETTUCE("Lettuce", "lettuce.java"),
  REDIS_PY_SENTINEL("redis-py with Sentinel", "redis-py.py"),
  IOREDIS_SENTINEL("ioredis with Sentinel", "ioredis.js"),
  GO_REDIS_SENTINEL("go-redis with Sentinel", "go-redis.go"),
  LETTUCE_SENTINEL("Lettuce with Sentinel", "lettuce.java");

  /** What the writers need in Postgres's database "app". */
  public static final String TABLE = "CREATE TABLE written (client text)";

  private final String heading;
  private final String file;

  /** How a writer sets its client up. */
  public enum Mode {
    /** With nothing but name, port and login. */
    DEFAULTS,
    RECIPE,
    /** A recipe with Sentinel, which trusts authority.pem in its working directory. */
    RECIPE_WITH_TLS
  }

  Client(String heading, String file) {
    this.heading = heading;
    this.file = file;
  }

  public static List<Client> postgres() {
    return List.of(PSYCOPG, NODE_POSTGRES, PGX, PGJDBC, OUR_DRIVER);
  }

  public static List<Client> redis() {
    return List.of(REDIS_PY, IOREDIS, GO_REDIS, LETTUCE);
  }

  /** These have only a recipe, and need the members' names and the agents as Sentinels. */
  public static List<Client> sentinel() {
    return List.of(REDIS_PY_SENTINEL, IOREDIS_SENTINEL, GO_REDIS_SENTINEL, LETTUCE_SENTINEL);
  }

  /** Whether its recipe lists the members' names. */
  public boolean listsMembers() {
    return this != NODE_POSTGRES && !redis().contains(this);
  }

  /** Builds its writer, which needs the package registries the first time. */
  public ProcessBuilder writer(Mode mode, String primaryName, int port, String password) {
    try {
      String text =
          source(mode)
              .replaceAll("\\b(5432|6379)\\b", Integer.toString(port))
              .replace(
                  HostsFile.PRIMARY.replace("primary", ""), primaryName.replace("primary", ""));
      Path all = Files.createDirectories(Path.of("target", "clients").toAbsolutePath());
      Path folder = Files.createTempDirectory(all, this + "-" + mode + "-");
      ProcessBuilder writer =
          new ProcessBuilder(command(Files.writeString(folder.resolve(file), text), mode));
      writer.environment().putAll(Map.of("PGPASSWORD", password, "REDIS_PASSWORD", password));
      return writer;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** The first block of code below its heading in the manual. */
  public String recipe() throws IOException {
    return recipe(heading);
  }

  static String recipe(String heading) throws IOException {
    Matcher block =
        Pattern.compile("(?s)\n### " + heading + "\n\n```\\w+\n(.*?)```")
            .matcher(Document.read("applications/connecting.md").text());
    assertThat(block.find()).as("the manual has a recipe for %s", heading).isTrue();
    return block.group(1);
  }

  private boolean isJava() {
    return file.endsWith(".java");
  }

  private String source(Mode mode) throws IOException {
    String text = Files.readString(Programs.SOURCES.resolve(file));
    if (mode == Mode.DEFAULTS && this != OUR_DRIVER) {
      return text;
    }
    String[] parts = text.split(".* (BEGIN|END) DEFAULTS\n", -1);
    return parts[0] + (mode == Mode.RECIPE_WITH_TLS ? withTls(recipe()) : recipe()) + parts[2];
  }

  /** Adds the options of "Redis with TLS" in the manual. */
  private String withTls(String recipe) {
    return switch (this) {
      case REDIS_PY_SENTINEL ->
          recipe.replace("username=", "ssl=True, ssl_ca_certs=\"authority.pem\", username=");
      case IOREDIS_SENTINEL ->
          recipe.replace(
              "username:",
              "tls: { ca: fs.readFileSync('authority.pem') }, enableTLSForSentinelMode: true, username:");
      case GO_REDIS_SENTINEL ->
          recipe.replace(
              "dialer.DialContext",
              "(&tls.Dialer{NetDialer: dialer, Config: &tls.Config{RootCAs: authority()}}).DialContext");
      case LETTUCE_SENTINEL ->
          recipe
              .replace(".withAuthentication", ".withSsl(true).withAuthentication")
              .replace(
                  ".disconnectedBehavior",
                  ".sslOptions(SslOptions.builder().trustManager(new File(\"authority.pem\")).build()).disconnectedBehavior");
      default -> throw new IllegalArgumentException(this + " has no recipe with Sentinel");
    };
  }

  private List<String> command(Path source, Mode mode) {
    if (!isJava()) {
      return new ArrayList<>(List.of(Programs.install(source).toString()));
    }
    List<String> command = Programs.compile(source, "Writer");
    command.add(1, HostsFile.READ_AGAIN_BY_NETTY);
    if (mode == Mode.DEFAULTS) {
      command.add(1, Programs.WITHOUT_EPOLL);
    }
    return command;
  }
}
