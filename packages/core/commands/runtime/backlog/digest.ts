import { createHash } from 'node:crypto';

/** Returns the short form in which a key or a stream is stored, since its text may be long, or personal data. */
export function digest(text: string): string {
  return text && createHash('sha256').update(text).digest('base64url').slice(0, 16);
}
