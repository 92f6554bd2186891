package io.ec2cluster.packaging;

import com.sun.source.util.JavacTask;
import com.sun.source.util.TaskEvent;
import com.sun.source.util.TaskListener;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import java.util.zip.ZipEntry;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Builds the runnable jar from the project's classes and all libraries. Maven's build runs this
 * class as a source file, and so does the launcher on first use:
 *
 * <pre>java -cp ASM RunnableJar.java JAR CHECKOUT CLASS-PATH [CLASSES]</pre>
 *
 * <p>If the folder CLASSES is given, the main sources of all modules are first compiled into it.
 * The libraries' entries are copied without unpacking them, so all 39,000 take only a second. Equal
 * input gives equal bytes.
 */
public final class RunnableJar {
  /**
   * Licence files. Each library's files go into a folder with the library's name, because the jar
   * can hold only one file of each name.
   */
  private static final Pattern LICENCE_TEXT =
      Pattern.compile(
          "(META-INF/)?[^/]*(LICEN[CS]E|NOTICE|COPYING)[^/]*", Pattern.CASE_INSENSITIVE);

  private static final Pattern NOTICE =
      Pattern.compile("(META-INF/)?NOTICE(\\.txt|\\.md)?", Pattern.CASE_INSENSITIVE);

  /**
   * Files that are left out: signatures and manifests of the single jars, files that only module
   * paths and Maven read, and AWS's asynchronous clients, because the jar has no HTTP client for
   * them. S3's asynchronous client stays, because its other clients refer to it.
   */
  private static final Pattern LEFT_OUT =
      Pattern.compile(
          ".*/|META-INF/(MANIFEST\\.MF|INDEX\\.LIST|[^/]+\\.(SF|DSA|RSA)|maven/.*)"
              + "|(.*/)?module-info\\.class"
              + "|software/amazon/awssdk/services/(?!s3/).*(Async|paginators/[^/]*Publisher)[^/]*\\.class");

  private static final String SERVICES = "META-INF/services/";

  /** A library in THIRD-PARTY.txt: {@code (LICENCE) NAME (GROUP:ARTIFACT:VERSION - URL)}. */
  private static final Pattern LISTED = Pattern.compile("\\([^:()]+:([^: ]+):([^: ]+) - ");

  private final Path checkout;
  private final Path packaging;
  private final Map<String, Entry> entries = new TreeMap<>();
  private final Map<String, Set<String>> services = new TreeMap<>();
  private final Set<String> notices = new LinkedHashSet<>();
  private final Set<String> libraries = new TreeSet<>();

  private RunnableJar(Path checkout) {
    this.checkout = checkout;
    this.packaging = checkout.resolve("ec2cluster-cli/src/packaging");
  }

  /**
   * Builds the jar from the arguments described above. Class path entries that do not exist are
   * ignored.
   */
  public static void main(String[] args) throws IOException {
    Path jar = Path.of(args[0]);
    RunnableJar made = new RunnableJar(Path.of(args[1]));
    List<Path> classPath = Stream.of(args[2].split(File.pathSeparator)).map(Path::of).toList();
    if (args.length > 3) {
      Path classes = Path.of(args[3]);
      if (!made.compile(classes, args[2])) {
        System.exit(1);
      }
      say("3 of 3: the jar");
      made.addFolder(classes);
      for (Path module : made.modules()) {
        made.addFolder(module.resolve("src/main/resources"));
      }
    }
    made.addAll(classPath);
    made.write(jar);
  }

  private static void say(String what) {
    System.err.println("ec2cluster: " + what);
  }

  private void addAll(List<Path> classPath) throws IOException {
    notices.add(Files.readString(checkout.resolve("NOTICE")));
    for (Path part : classPath) {
      if (Files.isDirectory(part)) {
        addFolder(part);
      } else if (Files.exists(part)) {
        addJar(part);
      }
    }
    addTexts();
    addInstallation();
    services.forEach((name, lines) -> put(name, String.join("\n", lines) + "\n"));
    put("META-INF/LICENSE", Files.readString(checkout.resolve("LICENSE")));
    put("META-INF/NOTICE", String.join("\n", notices));
  }

  private void addFolder(Path folder) throws IOException {
    for (Path file : filesIn(folder)) {
      add("", folder.relativize(file).toString(), Entry.of(Files.readAllBytes(file)));
    }
  }

  private void addJar(Path jar) throws IOException {
    String name = jar.getFileName().toString().replaceFirst("\\.jar$", "");
    boolean ours = name.startsWith("ec2cluster-");
    if (!ours) {
      libraries.add(name);
    }
    StackMaps stackMaps = new StackMaps(jar);
    for (Map.Entry<String, Entry> entry : Zip.read(jar).entrySet()) {
      String file = entry.getKey();
      Entry content = entry.getValue();
      if (file.startsWith("picocli/") && file.endsWith(".class")) {
        content = Entry.of(stackMaps.addTo(content.bytes()));
      } else if (file.equals(LazyServiceTable.NAME + ".class")) {
        content = Entry.of(LazyServiceTable.of(content.bytes()));
        notices.add(LazyServiceTable.NOTICE);
      }
      add(ours ? "" : name, file, content);
    }
  }

  /**
   * Adds a file of a library, or of this project if {@code library} is empty. If two files have the
   * same name, the first one is kept.
   */
  private void add(String library, String file, Entry content) {
    if (LEFT_OUT.matcher(file).matches()) {
      return;
    }
    if (file.startsWith(SERVICES)) {
      content
          .text()
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .forEach(services.computeIfAbsent(file, name -> new LinkedHashSet<>())::add);
    } else if (!LICENCE_TEXT.matcher(file).matches()) {
      entries.putIfAbsent(file, content);
    } else if (!library.isEmpty()) {
      if (NOTICE.matcher(file).matches()) {
        notices.add(content.text());
      }
      entries.putIfAbsent(licence(library + "/" + file.replaceFirst(".*/", "")), content);
    }
  }

  private static String licence(String name) {
    return "META-INF/licenses/" + name;
  }

  /** Adds the list of all libraries, and licence texts that some libraries do not contain. */
  private void addTexts() throws IOException {
    String list = Files.readString(packaging.resolve("THIRD-PARTY.txt"));
    Set<String> listed = new TreeSet<>();
    for (Matcher library = LISTED.matcher(list); library.find(); ) {
      listed.add(library.group(1) + "-" + library.group(2));
    }
    if (!listed.equals(libraries)) {
      throw new IllegalStateException(
          "ec2cluster-cli/src/packaging/THIRD-PARTY.txt does not fit the libraries: it lacks "
              + without(libraries, listed)
              + " and has besides "
              + without(listed, libraries)
              + "; 'mvn -Pci -DskipTests package' writes a new one to"
              + " ec2cluster-cli/target/licences");
    }
    put("META-INF/THIRD-PARTY.txt", list);
    Path texts = packaging.resolve("licenses");
    for (Path text : filesIn(texts)) {
      put(licence(texts.relativize(text).toString()), Files.readString(text));
    }
  }

  /** Adds what the Debian package has beside the jar, and the script that puts it in place. */
  private void addInstallation() throws IOException {
    carry("", packaging.resolve("install"));
    carry("", packaging.resolve("deb/config.yaml"));
    carry("", packaging.resolve("deb/control/postinst"));
    carry("bin/", checkout.resolve("ec2cluster-cli/bin/ec2cluster"));
    carry("", checkout.resolve("ec2cluster-cli/deploy/alarms/rules.yaml"));
    for (Path policy : filesIn(checkout.resolve("ec2cluster-cli/deploy/iam"))) {
      carry("iam/", policy);
    }
    for (Path program : filesIn(packaging.resolve("lib"))) {
      carry("lib/", program);
    }
    for (Path file : filesIn(checkout.resolve("ec2cluster-cli/deploy/systemd"))) {
      boolean unit = file.toString().endsWith(".service") || file.toString().endsWith(".timer");
      carry(unit ? "systemd/" : "lib/", file);
    }
  }

  private void carry(String folder, Path file) throws IOException {
    put("META-INF/ec2cluster/" + folder + file.getFileName(), Files.readString(file));
  }

  private static Set<String> without(Set<String> some, Set<String> others) {
    Set<String> left = new TreeSet<>(some);
    left.removeAll(others);
    return left;
  }

  private void put(String name, String text) {
    entries.put(name, Entry.of(text.getBytes(StandardCharsets.UTF_8)));
  }

  private static List<Path> filesIn(Path folder) throws IOException {
    if (Files.notExists(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  /** Writes the jar under a temporary name and renames it when it is complete. */
  private void write(Path jar) throws IOException {
    String pom = Files.readString(checkout.resolve("pom.xml"));
    String version = in(pom, "<artifactId>ec2cluster-parent</artifactId>\\s*<version>([^<]+)<");
    String time = in(pom, "<project.build.outputTimestamp>([^<]+)<");
    String manifest =
        """
        Manifest-Version: 1.0
        Main-Class: io.ec2cluster.cli.Main
        Automatic-Module-Name: io.ec2cluster.cli
        Implementation-Title: ec2cluster
        Implementation-Version: %s
        Multi-Release: true

        """
            .formatted(version);
    Path whole = jar.resolveSibling(jar.getFileName() + ".making");
    try (Zip zip = new Zip(whole, OffsetDateTime.parse(time))) {
      zip.write("META-INF/MANIFEST.MF", Entry.of(manifest.getBytes(StandardCharsets.UTF_8)));
      for (Map.Entry<String, Entry> entry : entries.entrySet()) {
        zip.write(entry.getKey(), entry.getValue());
      }
    }
    Files.move(whole, jar, StandardCopyOption.ATOMIC_MOVE);
  }

  private static String in(String pom, String pattern) {
    Matcher found = Pattern.compile(pattern).matcher(pom);
    if (!found.find()) {
      throw new IllegalStateException("pom.xml has no " + pattern);
    }
    return found.group(1);
  }

  /**
   * Compiles all main sources at once, which takes a fifth of the time of compiling each module
   * separately.
   */
  private boolean compile(Path classes, String classPath) throws IOException {
    List<Path> sources = new ArrayList<>();
    for (Path module : modules()) {
      sources.addAll(filesIn(module.resolve("src/main/java")));
    }
    List<String> options = new ArrayList<>(List.of("-d", classes.toString(), "-cp", classPath));
    // The same options as in Maven's build, so that the classes are identical.
    options.addAll(List.of("--release", "17", "-g", "-parameters", "-XDstringConcat=inline"));
    options.addAll(List.of("-proc:none", "-nowarn"));
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
      JavacTask task =
          (JavacTask)
              compiler.getTask(
                  null, files, null, options, null, files.getJavaFileObjectsFromPaths(sources));
      task.addTaskListener(new Progress(sources.size()));
      return task.call();
    }
  }

  private List<Path> modules() throws IOException {
    return Pattern.compile("<module>([^/<]+)</module>")
        .matcher(Files.readString(checkout.resolve("pom.xml")))
        .results()
        .map(module -> checkout.resolve(module.group(1)))
        .toList();
  }

  /**
   * Reports the compiler's progress. On a terminal, a percentage is shown on one line that is
   * overwritten.
   */
  private static final class Progress implements TaskListener {
    private final boolean terminal = Boolean.getBoolean("terminal");
    private final Set<JavaFileObject> compiled = new HashSet<>();
    private final int all;
    private int said;

    Progress(int all) {
      this.all = all;
      say("2 of 3: compiling " + all + " files");
    }

    @Override
    public void finished(TaskEvent event) {
      if (event.getKind() == TaskEvent.Kind.GENERATE && compiled.add(event.getSourceFile())) {
        int percent = 100 * compiled.size() / all;
        if (terminal && percent > said) {
          said = percent;
          System.err.printf("\rec2cluster: %d %% compiled%s", percent, percent < 100 ? "" : "\n");
        }
      }
    }
  }

  /** A file in a jar, in its compressed form. */
  private record Entry(int method, int checksum, int size, ByteBuffer data) {

    static Entry of(byte[] content) {
      CRC32 checksum = new CRC32();
      checksum.update(content);
      Deflater deflater = new Deflater(Deflater.DEFAULT_COMPRESSION, true);
      deflater.setInput(content);
      deflater.finish();
      // Deflating can make data longer, but by less than this.
      byte[] data = new byte[content.length + content.length / 1000 + 64];
      int length = deflater.deflate(data);
      deflater.end();
      return new Entry(
          ZipEntry.DEFLATED,
          (int) checksum.getValue(),
          content.length,
          ByteBuffer.wrap(data, 0, length).slice());
    }

    byte[] bytes() {
      byte[] content = new byte[size];
      if (method == ZipEntry.STORED) {
        data.duplicate().get(content);
        return content;
      }
      Inflater inflater = new Inflater(true);
      try {
        inflater.setInput(data.duplicate());
        inflater.inflate(content);
        return content;
      } catch (DataFormatException damaged) {
        throw new IllegalStateException("a library is damaged", damaged);
      } finally {
        inflater.end();
      }
    }

    String text() {
      return new String(bytes(), StandardCharsets.UTF_8);
    }
  }

  /**
   * Reads and writes jars without unpacking their entries, which Java's own classes cannot do. The
   * format is described in PKWARE's APPNOTE.TXT, 4.3. Zip64 is not needed below 65,536 entries and
   * 4 GB.
   */
  private static final class Zip implements AutoCloseable {
    private static final int LOCAL = 0x04034b50;
    private static final int CENTRAL = 0x02014b50;
    private static final int END = 0x06054b50;
    private static final int END_SIZE = 22;
    private static final int UTF_8 = 1 << 11;

    private final OutputStream out;
    private final int time;
    private final List<ByteBuffer> directory = new ArrayList<>();
    private int offset;

    Zip(Path file, OffsetDateTime time) throws IOException {
      this.out = new BufferedOutputStream(Files.newOutputStream(file), 1 << 16);
      OffsetDateTime utc = time.withOffsetSameInstant(ZoneOffset.UTC);
      int date = (utc.getYear() - 1980) << 9 | utc.getMonthValue() << 5 | utc.getDayOfMonth();
      this.time = date << 16 | utc.getHour() << 11 | utc.getMinute() << 5 | utc.getSecond() / 2;
    }

    static Map<String, Entry> read(Path file) throws IOException {
      ByteBuffer jar;
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
        jar = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
      }
      jar.order(ByteOrder.LITTLE_ENDIAN);
      int end = jar.limit() - END_SIZE;
      while (end >= 0 && jar.getInt(end) != END) {
        end--;
      }
      if (end < 0) {
        throw new IOException(file + " is no jar, or damaged: remove it, Maven fetches it again");
      }
      Map<String, Entry> entries = new LinkedHashMap<>();
      int at = jar.getInt(end + 16);
      for (int left = jar.getShort(end + 10) & 0xffff; left > 0; left--) {
        int nameLength = jar.getShort(at + 28);
        byte[] name = new byte[nameLength];
        jar.get(at + 46, name);
        int local = jar.getInt(at + 42);
        int data = local + 30 + jar.getShort(local + 26) + jar.getShort(local + 28);
        entries.put(
            new String(name, StandardCharsets.UTF_8),
            new Entry(
                jar.getShort(at + 10),
                jar.getInt(at + 16),
                jar.getInt(at + 24),
                jar.slice(data, jar.getInt(at + 20))));
        at += 46 + nameLength + jar.getShort(at + 30) + jar.getShort(at + 32);
      }
      return entries;
    }

    void write(String name, Entry entry) throws IOException {
      byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
      ByteBuffer central = buffer(46 + bytes.length).putInt(CENTRAL).putShort((short) 20);
      ByteBuffer local = buffer(30 + bytes.length).putInt(LOCAL);
      for (ByteBuffer header : List.of(local, central)) {
        header.putShort((short) 20).putShort((short) UTF_8).putShort((short) entry.method());
        header.putInt(time).putInt(entry.checksum());
        header.putInt(entry.data().remaining()).putInt(entry.size());
        header.putShort((short) bytes.length);
      }
      central.position(42).putInt(offset).put(bytes);
      directory.add(central);
      local.position(30).put(bytes);
      write(local.flip());
      write(entry.data().duplicate());
    }

    @Override
    public void close() throws IOException {
      try (out) {
        int start = offset;
        for (ByteBuffer entry : directory) {
          write(entry.flip());
        }
        short count = (short) directory.size();
        write(
            buffer(END_SIZE)
                .putInt(END)
                .putInt(0)
                .putShort(count)
                .putShort(count)
                .putInt(offset - start)
                .putInt(start)
                .putShort((short) 0)
                .flip());
      }
    }

    private static ByteBuffer buffer(int size) {
      return ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    }

    private void write(ByteBuffer data) throws IOException {
      byte[] bytes = new byte[data.remaining()];
      data.get(bytes);
      out.write(bytes);
      offset += bytes.length;
    }
  }

  /**
   * Adds stack maps to classes, as if they had been compiled for Java 8.
   *
   * <p>Picocli's classes are compiled for Java 5. The virtual machine checks such classes with its
   * old, slow verifier and keeps them out of its archives ("Old class has been linked",
   * InstanceKlass::can_be_verified_at_dumptime). That costs 55 of the 185 ms of processor time that
   * {@code --version} takes. Nothing else in the classes is changed.
   */
  private static final class StackMaps {
    private final ClassLoader library;

    StackMaps(Path jar) throws MalformedURLException {
      this.library = new URLClassLoader(new URL[] {jar.toUri().toURL()});
    }

    byte[] addTo(byte[] type) {
      ClassWriter writer =
          new ClassWriter(ClassWriter.COMPUTE_FRAMES) {
            @Override
            protected ClassLoader getClassLoader() {
              return library;
            }
          };
      ClassVisitor modern =
          new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public void visit(
                int version,
                int access,
                String name,
                String signature,
                String superName,
                String[] interfaces) {
              int raised = Math.max(version, Opcodes.V1_8);
              super.visit(raised, access, name, signature, superName, interfaces);
            }
          };
      new ClassReader(type).accept(modern, ClassReader.SKIP_FRAMES);
      return writer.toByteArray();
    }
  }

  /**
   * Rewrites the AWS SDK's table of services so that it creates only the entry that is asked for.
   * The original creates all 300, which stay in an agent's memory. Remove this with an SDK whose
   * clients no longer use the table (aws-sdk-java-v2, issue 3664 and pull request 7161).
   */
  private static final class LazyServiceTable {
    static final String NAME = "software/amazon/awssdk/regions/GeneratedServiceMetadataProvider";
    static final String NOTICE =
        "The class " + NAME + " of the AWS SDK was changed to create its entries on demand.\n";

    private static final String OBJECT = "java/lang/Object";

    private LazyServiceTable() {}

    static byte[] of(byte[] original) {
      ClassReader reader = new ClassReader(original);
      ClassWriter type = new ClassWriter(ClassWriter.COMPUTE_FRAMES);
      type.visit(Opcodes.V1_8, reader.getAccess(), NAME, null, OBJECT, reader.getInterfaces());
      MethodVisitor constructor = type.visitMethod(Opcodes.ACC_PUBLIC, "<init>", "()V", null, null);
      constructor.visitVarInsn(Opcodes.ALOAD, 0);
      constructor.visitMethodInsn(Opcodes.INVOKESPECIAL, OBJECT, "<init>", "()V", false);
      constructor.visitInsn(Opcodes.RETURN);
      constructor.visitMaxs(0, 0);
      String descriptor = "(Ljava/lang/String;)Lsoftware/amazon/awssdk/regions/ServiceMetadata;";
      MethodVisitor lookUp =
          type.visitMethod(Opcodes.ACC_PUBLIC, "serviceMetadata", descriptor, null, null);
      classesByService(reader).forEach((service, entry) -> addCase(lookUp, service, entry));
      lookUp.visitInsn(Opcodes.ACONST_NULL);
      lookUp.visitInsn(Opcodes.ARETURN);
      lookUp.visitMaxs(0, 0);
      return type.toByteArray();
    }

    /** Adds {@code if (SERVICE.equals(argument)) return new ENTRY();}. */
    private static void addCase(MethodVisitor code, String service, String entry) {
      Label other = new Label();
      code.visitLdcInsn(service);
      code.visitVarInsn(Opcodes.ALOAD, 1);
      code.visitMethodInsn(Opcodes.INVOKEVIRTUAL, OBJECT, "equals", "(L" + OBJECT + ";)Z", false);
      code.visitJumpInsn(Opcodes.IFEQ, other);
      code.visitTypeInsn(Opcodes.NEW, entry);
      code.visitInsn(Opcodes.DUP);
      code.visitMethodInsn(Opcodes.INVOKESPECIAL, entry, "<init>", "()V", false);
      code.visitInsn(Opcodes.ARETURN);
      code.visitLabel(other);
    }

    /** The original's code is a chain of {@code put(SERVICE, new ENTRY())}. */
    private static Map<String, String> classesByService(ClassReader original) {
      Map<String, String> classes = new LinkedHashMap<>();
      MethodVisitor code =
          new MethodVisitor(Opcodes.ASM9) {
            private String service = "";

            @Override
            public void visitLdcInsn(Object constant) {
              service = constant.toString();
            }

            @Override
            public void visitTypeInsn(int opcode, String type) {
              if (opcode == Opcodes.NEW) {
                classes.put(service, type);
              }
            }
          };
      original.accept(
          new ClassVisitor(Opcodes.ASM9) {
            @Override
            public MethodVisitor visitMethod(
                int access, String name, String descriptor, String signature, String[] thrown) {
              return code;
            }
          },
          0);
      return classes;
    }
  }
}
