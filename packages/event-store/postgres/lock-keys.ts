/**
 * Hashes names to advisory lock keys, sorted in the order to take them. A hash collision only causes needless waiting.
 */
export function lockKeys(names: string[]): number[] {
  const sorted = names.map(fnv1a).sort((a, b) => a - b);
  return sorted.filter((key, at) => at === 0 || key !== sorted[at - 1]);
}

/** Computes FNV-1a over UTF-16 code units, as a signed 32-bit integer. */
function fnv1a(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at += 1) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash | 0;
}
