import { createHash } from 'node:crypto';

export interface GeneratedFile {
  /** From the project's root. */
  path: string;
  text: string;
  /**
   * What becomes of a user's edits. `lost`: the file is derived, and always replaced. `expected`: it is written only where
   * it is missing. `kept`: it is replaced until it is edited. `in-the-way`: the same, but a deployment needs what is new in it.
   */
  edits: 'lost' | 'expected' | 'kept' | 'in-the-way';
}

export type FileDecision =
  | { action: 'write'; content: string }
  /** The file is as it should be, or the user's, and misses nothing. */
  | { action: 'none' }
  /** The user has edited the file, and it would now be generated differently. */
  | { action: 'outdated' };

const STAMP = /^# Written by `tradewind generate` \((\w+)\).*\n/;

/** What to do about a file. @param present what it holds, if it exists. @param force whether edits of a generated file are dropped. */
export function decideFile({ text, edits }: GeneratedFile, present: string | undefined, force: boolean): FileDecision {
  const content = edits === 'lost' || edits === 'expected' ? text : stamp(text, edits);
  if (present === undefined) return { action: 'write', content };
  // Git may have changed the ends of lines.
  const found = present.replaceAll('\r\n', '\n');
  if (found === content || edits === 'expected') return { action: 'none' };
  return edits === 'lost' ? { action: 'write', content } : decideStamped(found, { text, content }, force);
}

/** The first line of a file has the digest of the rest as it was written. A file without that line was never generated. */
function decideStamped(
  found: string,
  { text, content }: { text: string; content: string },
  force: boolean,
): FileDecision {
  const [line, written] = STAMP.exec(found) ?? [];
  if (line === undefined) return { action: 'none' };
  const body = found.slice(line.length);
  if (force || body === text || digestOf(body) === written) return { action: 'write', content };
  return { action: written === digestOf(text) ? 'none' : 'outdated' };
}

function stamp(text: string, edits: 'kept' | 'in-the-way'): string {
  const advice = edits === 'kept' ? 'Once you edit it, it is left alone.' : 'Put your changes into a file of values.';
  return `# Written by \`tradewind generate\` (${digestOf(text)}). ${advice}\n${text}`;
}

function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 8);
}
