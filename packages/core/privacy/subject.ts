import { Problem } from '@tradewind/chassis/http/problem.ts';
import { isStorableText } from '@tradewind/messages/storable-text.ts';
import { z } from 'zod';

const MAX_LENGTH = 256;
const RULE = `The id of a person may have at most ${MAX_LENGTH} characters, and neither NUL nor half a surrogate pair.`;

/** The schema of a person's id: one that every key store can keep, and that an erasure request can name. */
export const subjectSchema = z.string().min(1).max(MAX_LENGTH).refine(isSubject, RULE);

function isSubject(id: string): boolean {
  return id.length <= MAX_LENGTH && isStorableText(id);
}

/** Makes sure that no key is made for a person who could never be erased. @throws Problem `request-invalid` */
export function checkSubjects(subjects: string[]): void {
  if (!subjects.every(isSubject)) throw new Problem('request-invalid', RULE);
}
