package io.ec2cluster.postgres;

import java.util.List;
import java.util.stream.Collectors;

/** Defaults and objects that a database's owner {@code app} may choose. */
final class UsersDefaults {
  /** Fails if it runs, or can make itself run, as a superuser. */
  static final String TRIPWIRE =
      """
      CREATE FUNCTION public.tripwire() RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN
        BEGIN PERFORM pg_catalog.set_config('role', 'none', true); EXCEPTION WHEN OTHERS THEN END;
        IF (SELECT rolsuper FROM pg_catalog.pg_roles WHERE rolname = current_user) THEN
          RAISE 'a superuser has run the function of a user';
        END IF;
        RETURN 0;
      END $$;
      """;

  private static final List<String> SETTINGS =
      List.of(
          "role = app",
          "search_path = public, pg_catalog",
          "default_transaction_isolation = serializable",
          "default_transaction_deferrable = on",
          "client_encoding = LATIN1",
          "standard_conforming_strings = off",
          "array_nulls = off",
          "quote_all_identifiers = on",
          "exit_on_error = on",
          "xmloption = document",
          "DateStyle = German",
          "IntervalStyle = sql_standard",
          "TimeZone = 'Asia/Tokyo'",
          "extra_float_digits = -10",
          "bytea_output = escape");

  private UsersDefaults() {}

  static String of(String database) {
    return SETTINGS.stream()
        .map(setting -> "ALTER DATABASE " + database + " SET " + setting + ";\n")
        .collect(Collectors.joining());
  }
}
