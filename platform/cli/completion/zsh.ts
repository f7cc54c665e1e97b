import { shellQuote } from '@tradewind/run/os/shell-quote.ts';
import type { CompletionPoint, CompletionWord } from './completion-points.ts';

/** Generates a completion script for zsh, with a description of each candidate. */
export function zshCompletion(name: string, places: CompletionPoint[]): string {
  return `#compdef ${name}
# zsh completion for ${name}; load it with: source <(${name} completion zsh)
_${name}() {
  local at= previous=\${words[CURRENT-1]}
  local -a known options
  integer i
  for ((i = 2; i < CURRENT; i++)); do
    case "$at \${words[i]}" in
      ${places
        .filter(({ path }) => path)
        .map(({ path }) => shellQuote(path))
        .join('|')}) at="$at \${words[i]}" ;;
    esac
  done
  case "$at $previous" in
${places.flatMap(previousCases).join('\n')}
  esac
  case "$at" in
${places.map(({ path, commands, options }) => `    ${shellQuote(path)}) known=(${commands.map(described).join(' ')}); options=(${options.map(described).join(' ')}) ;;`).join('\n')}
  esac
  if [[ \${words[CURRENT]} == -* ]]; then
    _describe option options
  elif (( \${#known} )); then
    _describe command known
  else
    _files
  fi
}
if [[ \${funcstack[1]} == _${name} ]]; then
  _${name} "$@" # the file was loaded from the fpath, by the first use
elif (( \${+functions[compdef]} )); then
  compdef _${name} ${name}
fi`;
}

function previousCases({ path, choices, valued }: CompletionPoint): string[] {
  const chosen = Object.entries(choices).map(
    ([option, values]) =>
      `    ${shellQuote(`${path} ${option}`)}) known=(${values.map(shellQuote).join(' ')}); _describe value known; return ;;`,
  );
  const free =
    valued.length > 0
      ? [`    ${valued.map((option) => shellQuote(`${path} ${option}`)).join('|')}) _files; return ;;`]
      : [];
  return [...chosen, ...free];
}

function described({ word, summary }: CompletionWord): string {
  return shellQuote(`${word.replaceAll(':', '\\:')}:${summary.replaceAll('\n', ' ')}`);
}
