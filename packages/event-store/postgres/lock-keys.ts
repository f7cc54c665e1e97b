/**
 * Hashes names to advisory lock keys, sorted in the order to take them. A hash collision only causes needless waiting.
 */
export function lockKeys(names: string[]): number[] {
  return [...new Set(names.map(fnv1a))].sort((a, b) => a - b);
}

/** Computes FNV-1a over UTF-16 code units, as a signed 32-bit integer. */
function fnv1a(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at += 1) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash | 0;
}
