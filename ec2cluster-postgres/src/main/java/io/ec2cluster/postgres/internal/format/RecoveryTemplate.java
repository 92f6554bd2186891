package io.ec2cluster.postgres.internal.format;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableSet;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.Template;
import io.ec2cluster.config.TemplateSyntax;
import io.ec2cluster.internal.os.file.TextFile;
import io.ec2cluster.spi.OperationContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A user's template of recovery settings, in the form of {@code recovery.conf}.
 *
 * <p>The template is parsed first. Then its variables are replaced in one value at a time, or in
 * one parameter at a time for connection strings. So a variable can only change the value that it
 * stands in. In a shell command, variables may hold only characters that mean nothing to a shell.
 */
public final class RecoveryTemplate {
  private static final Set<String> ON = ImmutableSet.of("on", "true", "yes", "1", "t", "y");
  private static final Set<String> SHELL =
      ImmutableSet.of("restore_command", "archive_cleanup_command", "recovery_end_command");
  private static final Pattern HARMLESS = Pattern.compile("[A-Za-z0-9._:/@+=,-]*");
  private static final int LARGEST = 1 << 20;
  private static final Pattern PERCENT = Pattern.compile("%\\(([^()]*)\\)");
  private static final Pattern MUSTACHE = Pattern.compile("\\{\\{[{&#^/]?\\s*([^}\\s]+)");

  private final Path file;
  private final OperationContext context;

  public RecoveryTemplate(Path file, OperationContext context) {
    this.file = file;
    this.context = context;
  }

  /** Whether PostgreSQL reads a value as true. */
  public static boolean isOn(String value) {
    return ON.contains(Ascii.toLowerCase(value));
  }

  /** The values in a file, with their variables still in them. */
  public static List<Template> values(Path file) {
    return ConfFile.parse(text(file), file.toString()).stream()
        .map(entry -> new Template(entry.value(), file + ":" + entry.line()))
        .toList();
  }

  /** The settings with their variables replaced. */
  public RecoverySettings fill() {
    Map<String, String> settings = new LinkedHashMap<>();
    for (ConfFile.Entry entry : ConfFile.parse(text(file), file.toString())) {
      settings.put(entry.name(), value(entry));
    }
    return new RecoverySettings(settings, List.of());
  }

  private String value(ConfFile.Entry entry) {
    boolean conninfo = entry.name().equals("primary_conninfo");
    if (SHELL.contains(entry.name()) || (conninfo && Conninfo.isUri(entry.value()))) {
      requireHarmless(entry);
    }
    return conninfo && !Conninfo.isUri(entry.value())
        ? conninfo(entry)
        : render(entry.value(), entry);
  }

  private String conninfo(ConfFile.Entry entry) {
    try {
      Conninfo conninfo = Conninfo.parse(entry.value());
      Conninfo filled = conninfo;
      for (Map.Entry<String, String> parameter : conninfo.parameters().entrySet()) {
        filled = filled.with(parameter.getKey(), render(parameter.getValue(), entry));
      }
      return filled.text();
    } catch (IllegalArgumentException malformed) {
      throw new UsageException(
          origin(entry) + ": " + entry.name() + ": " + malformed.getMessage(), malformed);
    }
  }

  private String render(String text, ConfFile.Entry entry) {
    requireNoMustache(text, entry);
    return context.render(new Template(text, origin(entry)));
  }

  /**
   * Core refuses percent variables where mustache variables are configured, but not the other way
   * round.
   */
  private void requireNoMustache(String text, ConfFile.Entry entry) {
    Matcher other = MUSTACHE.matcher(text);
    while (context.settings().templateSyntax() == TemplateSyntax.PERCENT && other.find()) {
      String name = other.group(1);
      if (context.variables().containsKey(name)) {
        throw new UsageException(
            "%s: found the variable {{%s}}, expected %%(%s)s, or template-syntax: mustache"
                .formatted(origin(entry), name, name));
      }
    }
  }

  private void requireHarmless(ConfFile.Entry entry) {
    boolean percent = context.settings().templateSyntax() == TemplateSyntax.PERCENT;
    Matcher matcher = (percent ? PERCENT : MUSTACHE).matcher(entry.value());
    while (matcher.find()) {
      String name = matcher.group(1);
      String value = context.variables().getOrDefault(name, "");
      if (!HARMLESS.matcher(value).matches()) {
        throw new UsageException(
            ("%s: %s names the variable '%s', whose value holds characters that mean something "
                    + "to a shell or in a URI: only letters, digits and ._:/@+=,- may stand there")
                .formatted(origin(entry), entry.name(), name));
      }
    }
  }

  private static String text(Path file) {
    try {
      return TextFile.read(file, LARGEST);
    } catch (IOException unreadable) {
      throw new UsageException(
          ("the recovery template %s cannot be read: %s. Correct "
                  + "postgres.recovery-template-primary or postgres.recovery-template-replica")
              .formatted(file, TextFile.reason(unreadable)),
          unreadable);
    }
  }

  private String origin(ConfFile.Entry entry) {
    return file + ":" + entry.line();
  }
}
