import { expect, test } from '@jest/globals';
import { decideFile, type GeneratedFile } from './decide.ts';

const file = (text: string, edits: GeneratedFile['edits'] = 'kept'): GeneratedFile => ({ path: 'file', text, edits });

function written(generated: GeneratedFile): string {
  const decision = decideFile(generated, undefined, false);
  return decision.action === 'write' ? decision.content : '';
}

const [old, next] = [file('a: 1\n'), file('a: 2\n')];
const edited = `${written(old)}b: mine\n`;

test.each<[string, GeneratedFile, string, boolean, string]>([
  ['a file that is up to date stays', old, written(old), false, 'none'],
  ['so does one whose lines git has ended otherwise', old, written(old).replaceAll('\n', '\r\n'), false, 'none'],
  ['a file that nobody has edited follows the system', next, written(old), false, 'write'],
  ['an edited file stays', old, edited, false, 'none'],
  ['an edited file that misses a change is reported', next, edited, false, 'outdated'],
  ['force drops edits', old, edited, true, 'write'],
  ['force spares a file that was never generated', next, 'mine\n', true, 'none'],
  ["force spares the user's values", file('a: 1\n', 'expected'), 'mine\n', true, 'none'],
  ['a derived file is replaced', file('{}\n', 'lost'), 'mine\n', false, 'write'],
])('%s', (_, ...[generated, present, force, action]) => {
  expect(decideFile(generated, present, force).action).toBe(action);
});
