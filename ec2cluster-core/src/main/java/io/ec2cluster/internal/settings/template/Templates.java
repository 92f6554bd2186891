package io.ec2cluster.internal.settings.template;

import io.ec2cluster.UsageException;
import io.ec2cluster.config.Template;
import io.ec2cluster.config.TemplateSyntax;
import java.util.Map;

/** Fills templates. Values are inserted unchanged and not interpreted as templates themselves. */
public final class Templates {
  private static final String MUSTACHE_TAG = "{{";

  private Templates() {}

  /**
   * The template's text with its variables replaced. The caller has to escape special characters,
   * because only it knows what the text is used for.
   *
   * @throws UsageException if a variable is unknown (the message lists the known ones) or the
   *     template is malformed; the message gives the template's origin and the line in it
   */
  public static String render(
      Template template, TemplateSyntax syntax, Map<String, String> variables) {
    Variables known = new Variables(template, variables);
    return switch (syntax) {
      case PERCENT -> new PercentTemplate(template, known).render();
      case MUSTACHE -> {
        known.requireMustache();
        // A text without tags does not need to load Mustache.
        yield template.text().contains(MUSTACHE_TAG)
            ? MustacheTemplate.render(template, known)
            : template.text();
      }
    };
  }
}
