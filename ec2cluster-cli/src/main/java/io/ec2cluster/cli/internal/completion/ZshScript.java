package io.ec2cluster.cli.internal.completion;

import io.ec2cluster.cli.internal.completion.CommandLevel.Valued;
import io.ec2cluster.cli.internal.completion.CommandLevel.Word;
import io.ec2cluster.internal.os.text.CommandText;
import java.util.List;
import java.util.stream.Collectors;

/** Builds the completion function for zsh (zshcompsys(1)). */
record ZshScript(String program) {
  private static final String SCRIPT =
      """
      #compdef @
      # Made by '@ completion zsh'. Put it into a folder of $fpath as _@, or read it with
      # source <(@ completion zsh).

      _@_level() {
        words_here=() options_here=() valued_here=()
        case $1 in
      LEVELS    *) return 1 ;;
        esac
      }

      # Sets 'values' to those of the option $1; fails if it takes none.
      _@_values() {
        local entry
        for entry in $valued_here; do
          if [[ " ${entry%%=*} " == *" $1 "* ]]; then
            values=(${=entry#*=})
            return 0
          fi
        done
        return 1
      }

      _@() {
        local level='' word i
        local -a words_here options_here valued_here values
        _@_level ''
        for ((i = 2; i < CURRENT; i++)); do
          word=${words[i]}
          if [[ $word == -* ]]; then
            if _@_values $word; then
              ((++i < CURRENT)) && continue
              if ((${#values})); then compadd -- $values; else _files; fi
              return
            fi
          elif [[ $word != help || -n $level ]]; then
            _@_level "${level:+$level }$word" && level="${level:+$level }$word" || _@_level "$level"
          fi
        done
        if [[ ${words[CURRENT]} == -* ]]; then
          _describe -o option options_here
        elif ((${#words_here})); then
          _describe command words_here
        else
          _files
        fi
      }

      if [[ $funcstack[1] == _@ ]]; then
        _@
      else
        (($+functions[compdef])) || { autoload -Uz compinit && compinit; }
        compdef _@ @
      fi
      """;

  String of(List<CommandLevel> levels) {
    String cases = levels.stream().map(ZshScript::of).collect(Collectors.joining());
    return SCRIPT.replace("@", program).replace("LEVELS", cases);
  }

  private static String of(CommandLevel level) {
    return "    %s)\n%s%s%s      ;;\n"
        .formatted(
            CommandText.quoted(level.path()),
            array("words_here", level.words().stream().map(ZshScript::described).toList()),
            array("options_here", level.options().stream().map(ZshScript::described).toList()),
            array("valued_here", level.valued().stream().map(ZshScript::valued).toList()));
  }

  private static String array(String name, List<String> words) {
    return words.isEmpty()
        ? ""
        : words.stream()
            .map(word -> "        " + CommandText.quoted(word) + "\n")
            .collect(Collectors.joining("", "      " + name + "=(\n", "      )\n"));
  }

  /** A word and its meaning, separated by a colon. */
  private static String described(Word word) {
    return word.text().replace(":", "\\:") + (word.meaning().isEmpty() ? "" : ":" + word.meaning());
  }

  private static String valued(Valued option) {
    return String.join(" ", option.names()) + "=" + String.join(" ", option.values());
  }
}
