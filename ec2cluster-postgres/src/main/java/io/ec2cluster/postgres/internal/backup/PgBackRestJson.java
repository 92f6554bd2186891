package io.ec2cluster.postgres.internal.backup;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.text.JsonTree;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;

/** Reads pgBackRest's answers piece by piece, because the listing of an archive has no limit. */
final class PgBackRestJson {
  private PgBackRestJson() {}

  /** The values of an object or array. */
  static List<JsonTree> parse(String text) {
    List<JsonTree> values = new ArrayList<>();
    forEach(text, (name, value) -> values.add(value));
    return values;
  }

  /** Reads the members of an object or array one by one, and keeps none. */
  static void forEach(String text, BiConsumer<String, JsonTree> reader) {
    try (JsonParser parser = new JsonFactory().createParser(text)) {
      if (parser.nextToken() == null || !parser.currentToken().isStructStart()) {
        throw new IOException("no object and no array");
      }
      while (!parser.nextValue().isStructEnd()) {
        reader.accept(Objects.toString(parser.currentName(), ""), JsonTree.read(parser));
      }
    } catch (IOException malformed) {
      throw new EnvironmentException(
          "pgbackrest answered in an unknown form: " + malformed.getMessage(), malformed);
    }
  }

  /** The time at a path, which must be there. */
  static Instant time(JsonTree value, String... path) {
    return Instant.ofEpochSecond(Long.parseLong(value.text(path)));
  }
}
