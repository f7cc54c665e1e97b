import type { Argument, Option } from 'commander';

/** The most names that an option's help lists. More would make it longer than all the rest. */
const MAX_IN_HELP = 12;

/** An option or an argument, with the values that completion offers for it. */
export type Suggesting = (Option | Argument) & { suggestions?: string[] };

/**
 * Offers a system's names in help and completion. Other values are accepted too: only the running platform knows which
 * are valid.
 */
export function suggest<Taking extends Option | Argument>(taking: Taking, names: readonly string[]): Taking {
  // Only plain names are suggested, since a shell would expand others.
  const suggestions = names.filter((name) => /^[\w.-]+$/.test(name));
  if (suggestions.length === 0) return taking;
  const shown = suggestions.length > MAX_IN_HELP ? [...suggestions.slice(0, MAX_IN_HELP), '…'] : suggestions;
  return Object.assign(taking, { suggestions, description: `${taking.description}: ${shown.join(', ')}` });
}
