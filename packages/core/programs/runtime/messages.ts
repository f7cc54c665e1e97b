import type { HttpResponse } from '@tradewind/chassis/http/client.ts';
import type { Contract, Named } from '@tradewind/messages/contract.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import { CONTENT_TYPE } from '@tradewind/messages/envelope.ts';
import { z } from 'zod';
import { RetryAfter } from '../../workers/retries.ts';
import { RetryAfterOutage } from '../../workers/runtime/errors.ts';
import { isSignature, refusal, sign, SIGNATURE_HEADER } from '../protocol.ts';
import { programErrors } from '../reading/errors.ts';
import { decodeEvent, message, parseBody } from '../reading/events.ts';
import { reasonIn } from './reason.ts';

/** Many languages write null for an empty list, and for a field that is not set. */
const answerBody = z.object({
  events: z.array(message).nullish(),
  answer: z.unknown().optional(),
  // Go writes a struct that is not set with empty fields.
  refusal: refusal.nullish().or(z.object({ code: z.literal('') }).transform(() => undefined)),
});

/** With these statuses a program asks for the same request later. A 409 says that another call has the key. */
const LATER = [409, 429, 503];

/** Returns the signed request that carries a command or a question. */
export function toRequest(
  path: string,
  content: { specversion?: string; traceparent?: string | undefined; type: string },
  secret: string,
) {
  const { specversion, traceparent } = content;
  const body = JSON.stringify(content);
  const headers = {
    'content-type': specversion ? CONTENT_TYPE : 'application/json',
    [SIGNATURE_HEADER]: sign(secret, body),
    ...(traceparent && { traceparent }),
  };
  // An answer that comes as a stream is too large, and is not read to its end.
  return { method: 'POST', path, headers, body, acceptsRest: true };
}

/**
 * Reads a program's answer to a request.
 * @throws Refusal · RetryAfter · CodedError of `programErrors`
 */
export function readAnswer(
  request: ReturnType<typeof toRequest>,
  response: HttpResponse,
  secret: string,
  findPersonal = (): string[] => [],
) {
  const { headers, body, rest } = response;
  rest?.destroy();
  checkStatus(request.path, response, findPersonal);
  if (rest) throw programErrors.error('program-answer-invalid', 'the answer is larger than 256 KB');
  if (!isSignature(headers[SIGNATURE_HEADER], sign(secret, body, request.headers[SIGNATURE_HEADER])))
    throw programErrors.error(
      'program-unproven',
      "the answer's header Tradewind-Signature is not the HMAC of the request's signature followed by the answer's body",
    );
  const answer = parseBody(answerBody, body);
  if (!answer.refusal) return answer;
  if (answer.events?.length) throw programErrors.error('program-answer-invalid', 'the answer has events and a refusal');
  throw new Refusal(answer.refusal.code, answer.refusal.detail ?? '');
}

function checkStatus(path: string, { status, headers, body }: HttpResponse, findPersonal: () => string[]): void {
  if (status === 200 || status === 201) return;
  const told = `the program answers POST ${path} with ${status}`;
  const explained = [told, reasonIn(body, findPersonal())].filter(Boolean).join(': ');
  const Wait = status === 503 ? RetryAfterOutage : RetryAfter;
  if (LATER.includes(status))
    throw Object.assign(new Wait(headers['retry-after'] ?? '1s', { cause: new Error(told) }), {
      message: explained,
    });
  if (status === 401) throw programErrors.error('program-unavailable', `${told}: give both sides the same secret`);
  throw programErrors.error(status === 502 || status === 504 ? 'program-unavailable' : 'program-failed', explained, {
    details: { told },
  });
}

/**
 * Returns the events of an answer in their current versions. The caller validates their data.
 * @throws CodedError `program-answer-invalid` · `message-from-the-future`
 */
export function eventsIn(contract: Contract, { events }: z.infer<typeof answerBody>): Named[] {
  if (events === undefined)
    throw programErrors.error('program-answer-invalid', 'the answer has neither "events" nor "refusal"');
  return (events ?? []).map((event) => decodeEvent(contract, event));
}
