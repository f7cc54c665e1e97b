import { createHash } from 'node:crypto';
import { id } from '@tradewind/messages/id.ts';

/** Prefixes of derived ids. A subject that starts with one is escaped too, so that no two subjects share an id. */
const [ESCAPED_PREFIX, HASHED_PREFIX] = ['_.', '-.'];

/**
 * Returns the caller's id for a token's subject. A subject that is a valid id stays as it is. In any other, each byte
 * except letters, digits, `-` and `_` becomes `.` and two hexadecimal digits, after the prefix `_.`. If the result is
 * too long, the id is the subject's SHA-256 in base64url, after the prefix `-.`.
 */
export function subjectToId(subject: string): string {
  if (id.safeParse(subject).success && !subject.startsWith(ESCAPED_PREFIX) && !subject.startsWith(HASHED_PREFIX))
    return subject;
  const escaped =
    ESCAPED_PREFIX +
    subject.replaceAll(/[^A-Za-z0-9_-]/gu, (character) =>
      Buffer.from(character).toString('hex').toUpperCase().replaceAll(/../g, '.$&'),
    );
  return id.safeParse(escaped).success
    ? escaped
    : HASHED_PREFIX + createHash('sha256').update(subject).digest('base64url');
}
