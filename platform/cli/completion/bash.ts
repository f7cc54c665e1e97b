import { shellQuote } from '@tradewind/run/os/shell-quote.ts';
import type { CompletionPoint } from './completion-points.ts';

/**
 * Generates a completion script for bash, including version 3.2 on macOS. Where no candidate fits, bash completes file
 * names.
 */
export function bashCompletion(name: string, places: CompletionPoint[]): string {
  return `# bash completion for ${name}; load it with: source <(${name} completion bash)
_${name}() {
  local current=\${COMP_WORDS[COMP_CWORD]} previous=\${COMP_WORDS[COMP_CWORD-1]} at= words= i
  for ((i = 1; i < COMP_CWORD; i++)); do
    case "$at \${COMP_WORDS[i]}" in
      ${places
        .filter(({ path }) => path)
        .map(({ path }) => shellQuote(path))
        .join('|')}) at="$at \${COMP_WORDS[i]}" ;;
    esac
  done
  COMPREPLY=()
  case "$at $previous" in
${places.flatMap(previousCases).join('\n')}
  esac
  case "$at" in
${places.map(({ path, commands, options }) => `    ${shellQuote(path)}) words=${shellQuote(wordsOf(commands, options))} ;;`).join('\n')}
  esac
  case "$current" in
    -*) ;;
    *) words=" $words"; words=\${words%% --*} ;;
  esac
  COMPREPLY=($(compgen -W "$words" -- "$current"))
}
complete -o default -F _${name} ${name}`;
}

function previousCases({ path, choices, valued }: CompletionPoint): string[] {
  const chosen = Object.entries(choices).map(
    ([option, values]) =>
      `    ${shellQuote(`${path} ${option}`)}) COMPREPLY=($(compgen -W ${shellQuote(values.join(' '))} -- "$current")); return ;;`,
  );
  const free =
    valued.length > 0 ? [`    ${valued.map((option) => shellQuote(`${path} ${option}`)).join('|')}) return ;;`] : [];
  return [...chosen, ...free];
}

function wordsOf(...words: { word: string }[][]): string {
  return words
    .flat()
    .map(({ word }) => word)
    .join(' ');
}
