/** The rules of the protocol that can be checked from outside, in the order of the report. */
export const RULES = {
  verifies: 'A request whose signature is wrong or missing gets 401.',
  answers: 'A command gets 200, with events of the contract that its step knows, or with a refusal.',
  signs: 'Each answer is signed.',
  repeats: 'A repeated key gets its first answer, also after its undo.',
  overlaps: 'Calls with one key that overlap get the same answer.',
  undoes: 'A command that had its effect can be undone.',
  remembers: 'A key gets its first answer after the program was killed.',
} as const;

export type Rule = keyof typeof RULES;

export interface ProgramReport {
  program: string;
  holds: boolean;
  /** A rule that was tried 0 times neither holds nor is broken. */
  rules: { rule: Rule; says: string; tried: number; broken: number; example?: string }[];
  /** What the check could not see, a sentence each. */
  unseen: string[];
}

export function formatReport({ program, holds, rules, unseen }: ProgramReport): string {
  const lines = rules.map(({ rule, says, tried, broken, example }) => {
    const text = `${rule.padEnd(9)}  ${says}`;
    if (broken > 0) return `✗ ${text} Broken ${broken} of ${tried} times:\n${' '.repeat(13)}${example}`;
    return tried > 0 ? `✓ ${text} (${tried}×)` : `- ${text} (not tried)`;
  });
  const names = rules.filter(({ broken }) => broken > 0).map(({ rule }) => rule);
  const verdict = holds
    ? `The program ${program} breaks no rule that was tried.`
    : `The program ${program} breaks: ${names.join(', ')}.`;
  return [...lines, '', 'What this check cannot see:', ...unseen.map((each) => `- ${each}`), '', verdict].join('\n');
}
