package io.ec2cluster.postgres.internal.backup;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.ec2cluster.EnvironmentException;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * A value in pgBackRest's JSON. What is missing reads as empty.
 *
 * @param members those of an object, or the elements of an array by their index
 */
record PgBackRestJson(String text, Map<String, PgBackRestJson> members) {
  private static final PgBackRestJson MISSING = new PgBackRestJson("", Map.of());

  static PgBackRestJson parse(String text) {
    Map<String, PgBackRestJson> members = new LinkedHashMap<>();
    forEach(text, members::put);
    return new PgBackRestJson("", members);
  }

  /** Reads the members of an object or array one by one, and keeps none. */
  static void forEach(String text, BiConsumer<String, PgBackRestJson> reader) {
    try (JsonParser parser = new JsonFactory().createParser(text)) {
      if (parser.nextToken() == null || !parser.currentToken().isStructStart()) {
        throw new IOException("no object and no array");
      }
      readMembers(parser, reader);
    } catch (IOException malformed) {
      throw new EnvironmentException(
          "pgbackrest answered in an unknown form: " + malformed.getMessage(), malformed);
    }
  }

  private static PgBackRestJson read(JsonParser parser) throws IOException {
    if (parser.currentToken().isScalarValue()) {
      return new PgBackRestJson(
          parser.currentToken() == JsonToken.VALUE_NULL ? "" : parser.getText(), Map.of());
    }
    Map<String, PgBackRestJson> members = new LinkedHashMap<>();
    readMembers(parser, members::put);
    return new PgBackRestJson("", members);
  }

  private static void readMembers(JsonParser parser, BiConsumer<String, PgBackRestJson> reader)
      throws IOException {
    boolean array = parser.isExpectedStartArrayToken();
    for (int index = 0; !parser.nextValue().isStructEnd(); index++) {
      String name = array ? Integer.toString(index) : parser.currentName();
      reader.accept(name, read(parser));
    }
  }

  PgBackRestJson at(String... path) {
    PgBackRestJson found = this;
    for (String name : path) {
      found = found.members.getOrDefault(name, MISSING);
    }
    return found;
  }

  List<PgBackRestJson> all() {
    return List.copyOf(members.values());
  }

  long number() {
    return Long.parseLong(text);
  }

  Instant time() {
    return Instant.ofEpochSecond(number());
  }
}
