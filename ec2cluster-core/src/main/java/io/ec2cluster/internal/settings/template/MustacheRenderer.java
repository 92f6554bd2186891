package io.ec2cluster.internal.settings.template;

import com.github.mustachejava.Mustache;
import com.github.mustachejava.MustacheVisitor;
import com.github.mustachejava.TemplateContext;
import org.jspecify.annotations.Nullable;

/**
 * Builds the text of a template from its parts, with the variables replaced. Refuses everything but
 * variables.
 */
final class MustacheRenderer implements MustacheVisitor {
  private final Variables variables;
  private final char carriageReturn;
  private final StringBuilder text = new StringBuilder();

  /**
   * Starts with an empty text.
   *
   * @param carriageReturn the character that represents a carriage return in the parts
   */
  MustacheRenderer(Variables variables, char carriageReturn) {
    this.variables = variables;
    this.carriageReturn = carriageReturn;
  }

  String text() {
    return text.toString();
  }

  @Override
  public void write(TemplateContext context, String literal) {
    text.append(literal.replace(carriageReturn, '\r'));
  }

  @Override
  public void value(TemplateContext context, String name, boolean encoded) {
    text.append(variables.get(name, MustacheTemplate.place(context)));
  }

  @Override
  public void comment(TemplateContext context, String comment) {
    // Comments are for readers of the template, so they are left out.
  }

  @Override
  public void eof(TemplateContext context) {
    // Nothing has to be closed at the end.
  }

  /** Not needed, because the caller uses {@link #text()}. */
  @Override
  public @Nullable Mustache mustache(TemplateContext context) {
    return null;
  }

  @Override
  public void iterable(TemplateContext context, String name, Mustache inner) {
    throw refused(context, "a section");
  }

  @Override
  public void notIterable(TemplateContext context, String name, Mustache inner) {
    throw refused(context, "an inverted section");
  }

  @Override
  public void name(TemplateContext context, String name, Mustache inner) {
    throw refused(context, "a block");
  }

  @Override
  public void checkName(TemplateContext context, String name, Mustache inner) {
    throw refused(context, "a block");
  }

  @Override
  public void extend(TemplateContext context, String name, Mustache inner) {
    throw refused(context, "a parent");
  }

  @Override
  public void partial(TemplateContext context, String name, String indent) {
    throw refused(context, "a partial");
  }

  @Override
  public void dynamicPartial(TemplateContext context, String name, String indent) {
    throw refused(context, "a partial");
  }

  @Override
  public void pragma(TemplateContext context, String pragma, String arguments) {
    throw refused(context, "a pragma");
  }

  private RuntimeException refused(TemplateContext context, String found) {
    return variables.malformed(
        MustacheTemplate.place(context), found, "variables only, such as {{name}}");
  }
}
