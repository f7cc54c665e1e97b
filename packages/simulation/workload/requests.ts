import type { Answer } from '@tradewind/core/systems/workload.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';

// A visitor's requests and answers have the same form in a simulation and on a running system.

export function toKey(name: string): string {
  return encodeURIComponent(name.toWellFormed());
}

/** Percent-encodes a path as a client would: spaces and all non-ASCII characters. */
export function encodePath(path: string): string {
  if (!String(path).startsWith('/')) throw new TypeError(`a path starts with a slash, and this is ${String(path)}`);
  return path.toWellFormed().replaceAll(/[^!-~]+/g, encodeURIComponent);
}

/** @param cookies the answer's `Set-Cookie` headers */
export function toAnswer(status: number, headers: Answer['headers'], text: string, cookies: readonly string[]): Answer {
  const isJson = (headers['content-type'] ?? '').includes('json') && text !== '';
  const cookie = cookies.map((each) => each.split(';', 1)).join('; ');
  return { status, headers, text, cookie, body: isJson ? (JSON.parse(text) as unknown) : {} };
}

export function describeRefusal(
  method: string,
  path: string,
  answer: Pick<Answer, 'status' | 'body' | 'text'>,
): string {
  const { detail, errors } = asRecord(answer.body);
  const [first] = Array.isArray(errors) ? (errors as { pointer?: string; detail?: string }[]) : [];
  const reason = first ? `${first.pointer}: ${first.detail}` : String(detail ?? answer.text);
  return `${method} ${path} is answered with ${answer.status}: ${reason}`;
}
