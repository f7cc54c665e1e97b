import { createHash } from 'node:crypto';

export interface GeneratedFile {
  /** The file's path, relative to the project's root. */
  path: string;
  text: string;
  /**
   * How a user's edits are treated. `lost`: the file is derived, and always replaced. `expected`: it is written only if
   * it is missing. `kept`: it is replaced until it is edited. `in-the-way`: like `kept`, but a deployment needs the new
   * content.
   */
  edits: 'lost' | 'expected' | 'kept' | 'in-the-way';
}

export type FileDecision =
  | { action: 'write'; content: string }
  /** Nothing needs writing: the file is up to date, or it is the user's and misses no change. */
  | { action: 'none' }
  /** The user has edited the file, and it would now be generated differently. */
  | { action: 'outdated' };

const STAMP = /^# Written by `tradewind generate` \((\w+)\).*\n/;

/**
 * Decides whether to write a generated file.
 * @param present its current content, if it exists.
 * @param force whether edits of a generated file are dropped.
 */
export function decideFile({ text, edits }: GeneratedFile, present: string | undefined, force: boolean): FileDecision {
  const content = edits === 'lost' || edits === 'expected' ? text : stamp(text, edits);
  if (present === undefined) return { action: 'write', content };
  // Git may have converted the line endings.
  const found = present.replaceAll('\r\n', '\n');
  if (found === content || edits === 'expected') return { action: 'none' };
  return edits === 'lost' ? { action: 'write', content } : decideStamped(found, { text, content }, force);
}

/** Detects edits by the digest in a generated file's first line. A file without that line was never generated. */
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
