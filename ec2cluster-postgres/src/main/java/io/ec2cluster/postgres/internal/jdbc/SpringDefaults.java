package io.ec2cluster.postgres.internal.jdbc;

import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;

/**
 * Gives Spring Boot the settings that it derives from the URLs on its fixed list
 * (DatabaseDriver.fromJdbcUrl), unless the application sets them. Only Boot loads this class.
 */
public final class SpringDefaults
    implements ApplicationContextInitializer<ConfigurableApplicationContext> {
  private static final String DRIVER = ".driver-class-name";

  @Override
  public void initialize(ConfigurableApplicationContext context) {
    ConfigurableEnvironment environment = context.getEnvironment();
    environment
        .getPropertySources()
        .addLast(
            new PropertySource<Object>("ec2cluster") {
              // Decided late, because a test may still replace the URL.
              @Override
              public @Nullable Object getProperty(String key) {
                return defaultOf(key, environment);
              }
            });
  }

  private static @Nullable String defaultOf(String key, Environment environment) {
    if (key.endsWith(DRIVER)) {
      String section = key.substring(0, key.length() - DRIVER.length());
      return hasOurUrl(section, environment) ? ClusterUrl.DRIVER : null;
    }
    // Without these, Tomcat's pool keeps closed connections (DataSourceConfiguration.Tomcat).
    String value =
        switch (key) {
          case "spring.datasource.tomcat.test-on-borrow" -> "true";
          case "spring.datasource.tomcat.validation-query" -> "SELECT 1";
          default -> null;
        };
    return value != null && hasOurUrl("spring.datasource", environment) ? value : null;
  }

  private static boolean hasOurUrl(String section, Environment environment) {
    return environment.resolvePlaceholders("${" + section + ".url:}").startsWith(ClusterUrl.SCHEME);
  }
}
