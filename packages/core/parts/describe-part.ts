import { nameOf } from '@tradewind/messages/contract.ts';
import type { QuestionType } from '@tradewind/messages/question.ts';

/** Names a part in a message, such as `the view notes`. A user's code may have passed anything in its place. */
export function describePart(part: { kind?: string; name?: string; asked?: QuestionType } | undefined): string {
  if (part?.asked) return `the question ${nameOf(part.asked)}`;
  return `the ${part?.kind} ${part?.name ?? 'part'}`;
}
