import type { Patch } from './mutant.ts';

/** A patch that no longer fits the source it was written for. */
export class PatchError extends Error {
  override readonly name = 'PatchError';
  readonly code: 'target-gone' | 'target-not-unique' | 'nothing-changed';

  constructor(code: PatchError['code'], { file, find }: Patch) {
    super(`${code}: ${file} with ${JSON.stringify(find)}`);
    this.code = code;
  }
}

/**
 * Applies a planted bug's patch to a source text.
 * @throws PatchError
 */
export function applyPatch(source: string, patch: Patch): string {
  const [found, ...more] = source.matchAll(anyLayout(patch.find));
  if (!found) throw new PatchError('target-gone', patch);
  if (more.length > 0) throw new PatchError('target-not-unique', patch);
  if (patch.find === patch.replace) throw new PatchError('nothing-changed', patch);
  return source.slice(0, found.index) + patch.replace + source.slice(found.index + found[0].length);
}

/**
 * Builds a pattern that matches `text` however it is formatted: with other white space, or a comma before a closing
 * bracket.
 */
function anyLayout(text: string): RegExp {
  const spaced = text.replace(/[$()*+.?[\\\]^{|}]|\w+|\s+/g, (token) => {
    if (/\s/.test(token)) return '\\s+';
    if (/\w/.test(token)) return token;
    return `\\s*${/[)\]}]/.test(token) ? ',?\\s*' : ''}\\${token}\\s*`;
  });
  return new RegExp(spaced.replaceAll('\\s*\\s+', '\\s*').replaceAll('\\s+\\s*', '\\s*'), 'g');
}
