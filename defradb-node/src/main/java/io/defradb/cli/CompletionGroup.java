package io.defradb.cli;

import io.defradb.cli.command.Command;
import io.defradb.cli.command.Entry;
import io.defradb.cli.command.Flag;
import io.defradb.cli.command.Group;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Supplier;

/**
 * The CLI commands {@code defradb completion}, which print tab-completion scripts for bash, zsh,
 * fish and PowerShell. Every script contains one table, from the words typed so far to the words
 * that may follow. After a flag that names a collection, it asks the node for the names.
 */
final class CompletionGroup {
  /** Matches the words of a command, followed by a flag that takes the name of a collection. */
  private static final String COLLECTION_FLAG =
      "^defradb client(( .*)? (--collections?|-c)| (collection|schema|view)( .*)? --name)$";

  private static final String BASH =
      """
      # bash completion for defradb
      _defradb() {
        local cur=${COMP_WORDS[COMP_CWORD]} typed=defradb word next
        for ((i = 1; i < COMP_CWORD; i++)); do
          word=${COMP_WORDS[i]}
          next=$(_defradb_next "$typed $word")
          [[ $word == -* || -z $next ]] || typed="$typed $word"
        done
        local last=${COMP_WORDS[COMP_CWORD-1]}
        [[ $last == = ]] && last=${COMP_WORDS[COMP_CWORD-2]}
        [[ $cur == = ]] && cur=
        if [[ "$typed $last" =~ $_defradb_collection_flag ]]; then
          next=$(_defradb_collections)
        else
          next=$(_defradb_next "$typed")
        fi
        COMPREPLY=($(compgen -W "$next" -- "$cur"))
      }
      _defradb_collection_flag='%s'
      _defradb_collections() {
        local word flag= flags=()
        for word in $COMP_LINE; do
          word=${word//[\\"\\']/}
          if [[ -n $flag ]]; then
            flags+=("$flag=${word/#\\~/$HOME}")
            flag=
          elif [[ $word == --url || $word == --rootdir || $word == --identity ]]; then
            flag=$word
          elif [[ $word == --url=* || $word == --rootdir=* || $word == --identity=* ]]; then
            flags+=("$word")
          fi
        done
        "${COMP_WORDS[0]}" client collection list --names "${flags[@]}" 2>/dev/null </dev/null
      }
      _defradb_next() {
        case $1 in
      %s  esac
      }
      complete -o default -F _defradb defradb
      """;
  private static final String ZSH =
      "#compdef defradb\nautoload -U +X bashcompinit && bashcompinit\n";
  private static final String FISH_LINE =
      "complete -c defradb -n 'string match -q \"%s\" (string match -v -- \"-*\" (commandline -opc)"
          + " | string join \" \")' -a '%s'%n";
  private static final String FISH_COLLECTIONS =
      """
      function __defradb_collections
        set -l words (commandline -opc)
        string match -qr -- '%s' "defradb $words[2..-1]"; or return
        set -l flags (string match -ra -- '(?:--url|--rootdir|--identity)[ =]\\S+' "$words" | string replace ' ' =)
        $words[1] client collection list --names $flags 2>/dev/null
      end
      complete -c defradb -a '(__defradb_collections)'
      """;
  private static final String POWERSHELL =
      """
      # PowerShell completion for defradb
      Register-ArgumentCompleter -Native -CommandName defradb -ScriptBlock {
        param($word, $ast, $cursor)
        $table = @{
      %s  }
        $path = 'defradb'
        foreach ($element in $ast.CommandElements | Select-Object -Skip 1) {
          if ($table.ContainsKey("$path $element")) { $path = "$path $element" }
        }
        $words = @($ast.CommandElements | Where-Object { $_.Extent.EndOffset -lt $cursor } | ForEach-Object { "$_" })
        $next = $table[$path] -split ' '
        if ("$path $($words[-1])" -match '%s') {
          $flags = @([regex]::Matches("$ast", '(--url|--rootdir|--identity)[ =]\\S+') | ForEach-Object { $_.Value -replace ' ', '=' })
          $next = & $words[0] client collection list --names @flags 2>$null
        }
        $next | Where-Object { $_ -like "$word*" }
      }
      """;

  private CompletionGroup() {}

  static Group group(Supplier<Group> root) {
    return new Group(
        "completion",
        "Write a script for shell completion",
        () ->
            List.of(
                script("bash", () -> bash(root.get())),
                script("fish", () -> fish(root.get())),
                script("powershell", () -> powershell(root.get())),
                script("zsh", () -> ZSH + bash(root.get()))));
  }

  private static Command script(String shell, Supplier<String> script) {
    return Command.named(
            shell, "A script for " + shell, call -> call.console().out().print(script.get()))
        .with(Flag.on("no-descriptions", "Accepted: the scripts hold no descriptions"));
  }

  private static String bash(Group root) {
    var table = new StringBuilder();
    table(root)
        .forEach((path, next) -> table.append("    '%s') echo '%s' ;;%n".formatted(path, next)));
    return BASH.formatted(COLLECTION_FLAG, table);
  }

  private static String fish(Group root) {
    var script = new StringBuilder("# fish completion for defradb\n");
    script.append(FISH_COLLECTIONS.formatted(COLLECTION_FLAG));
    table(root).forEach((path, next) -> script.append(FISH_LINE.formatted(path, next)));
    return script.toString();
  }

  private static String powershell(Group root) {
    var table = new StringBuilder();
    table(root).forEach((path, next) -> table.append("    '%s' = '%s'%n".formatted(path, next)));
    return POWERSHELL.formatted(table, COLLECTION_FLAG);
  }

  private static Map<String, String> table(Group root) {
    Map<String, String> table = new LinkedHashMap<>();
    collect(root.name(), root, List.of(), table);
    return table;
  }

  private static void collect(
      String path, Entry entry, List<Flag> above, Map<String, String> table) {
    var next = new StringJoiner(" ");
    List<Flag> flags = new ArrayList<>(above);
    flags.addAll(entry.flags());
    if (entry instanceof Group group) {
      for (Entry below : group.entries().get()) {
        next.add(below.name());
        collect(path + " " + below.name(), below, flags, table);
      }
    }
    flags.forEach(flag -> next.add("--" + flag.name()));
    table.put(path, next.add("--help").toString());
  }
}
