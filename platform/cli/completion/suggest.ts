import type { Argument, Option } from 'commander';

/** More would make the help of an option longer than all the rest. */
const MAX_IN_HELP = 12;

/** An option or an argument, with the values that completion offers for it. */
export type Suggesting = (Option | Argument) & { suggestions?: string[] };

/** Offers a system's names in help and completion. Other values are accepted too: only the running platform knows which are valid. */
export function suggest<Taking extends Option | Argument>(taking: Taking, names: readonly string[]): Taking {
  const suggestions = names.filter((name) => /^[\w.-]+$/.test(name)); // a shell would expand others
  if (suggestions.length === 0) return taking;
  const shown = suggestions.length > MAX_IN_HELP ? [...suggestions.slice(0, MAX_IN_HELP), '…'] : suggestions;
  return Object.assign(taking, { suggestions, description: `${taking.description}: ${shown.join(', ')}` });
}
