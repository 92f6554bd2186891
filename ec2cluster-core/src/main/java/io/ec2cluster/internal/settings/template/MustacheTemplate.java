package io.ec2cluster.internal.settings.template;

import com.github.mustachejava.DefaultMustacheFactory;
import com.github.mustachejava.MustacheException;
import com.github.mustachejava.MustacheParser;
import com.github.mustachejava.MustacheVisitor;
import com.github.mustachejava.TemplateContext;
import io.ec2cluster.config.Template;
import java.io.StringReader;
import org.jspecify.annotations.Nullable;

/**
 * Fills templates with {@code {{name}}} variables, using only the parser of Mustache.java. The
 * parser reports literal text and variables in order, and nothing else is allowed. So there is no
 * reflection, no partial is read from a file, and names may contain dots, dashes and slashes.
 */
final class MustacheTemplate {
  /** The start of Unicode's private use area with its 6400 characters. */
  private static final char FIRST_PRIVATE = '\uE000';

  private MustacheTemplate() {}

  static String render(Template template, Variables variables) {
    char standIn = standIn(template.text());
    MustacheRenderer filling = new MustacheRenderer(variables, standIn);
    try {
      String text = template.text().replace('\r', standIn);
      new Parser(filling).compile(new StringReader(text), template.origin());
      return filling.text();
    } catch (MustacheException malformed) {
      @Nullable TemplateContext context = malformed.getContext();
      throw variables.malformed(
          context == null ? "" : place(context),
          "a tag that is not closed, empty or misplaced",
          "{{name}} for a variable");
    }
  }

  /**
   * Finds a character that the text does not contain, to represent carriage returns. The parser
   * would drop those in empty lines and single ones.
   */
  private static char standIn(String text) {
    char candidate = FIRST_PRIVATE;
    while (text.indexOf(candidate) >= 0) {
      candidate++;
    }
    return candidate;
  }

  static String place(TemplateContext context) {
    return "line " + context.line();
  }

  /** Gives access to the parser's protected constructor. */
  private static final class Parser extends MustacheParser {
    private Parser(MustacheRenderer filling) {
      super(
          new DefaultMustacheFactory() {
            @Override
            public MustacheVisitor createMustacheVisitor() {
              return filling;
            }
          });
    }
  }
}
