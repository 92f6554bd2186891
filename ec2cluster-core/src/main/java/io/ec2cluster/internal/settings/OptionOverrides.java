package io.ec2cluster.internal.settings;

import com.google.common.base.Splitter;
import io.ec2cluster.config.ConfigurationScope.Given;
import io.ec2cluster.internal.settings.syntax.ConfigNode;
import java.util.List;
import java.util.Map;

/** Overrides values from the file with those from the command line. */
public final class OptionOverrides {
  private OptionOverrides() {}

  /** The tree with the given values, by the paths of their keys. */
  public static ConfigNode.Mapping of(ConfigNode.Mapping tree, Map<String, Given> given) {
    ConfigNode.Mapping result = tree;
    for (Map.Entry<String, Given> value : given.entrySet()) {
      result = with(result, Splitter.on('.').splitToList(value.getKey()), value.getValue());
    }
    return result;
  }

  private static ConfigNode.Mapping with(
      ConfigNode.Mapping section, List<String> path, Given given) {
    String key = path.get(0);
    if (path.size() == 1) {
      return section.with(
          key, new ConfigNode.Scalar(given.origin(), given.value(), ConfigNode.Style.VERBATIM));
    }
    ConfigNode inner =
        section
            .find(key)
            .map(ConfigNode.Entry::value)
            .filter(node -> !ConfigNode.isNull(node))
            .orElseGet(() -> ConfigNode.Mapping.empty(given.origin()));
    // If something else is where a section should be, the binder reports it later.
    return inner instanceof ConfigNode.Mapping mapping
        ? section.with(key, with(mapping, path.subList(1, path.size()), given))
        : section;
  }
}
