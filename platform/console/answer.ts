import { tasksErrors } from '@tradewind/tasks/port.ts';
import type { Response } from 'express';

export const HEADERS = {
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; connect-src 'self'; img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
  'cache-control': 'no-store',
};

/**
 * Responds with the result of `read`, or with a problem. The problem does not quote the error, which may contain a
 * password.
 */
export async function answerWith(response: Response, read: () => Promise<object> | object): Promise<void> {
  try {
    response.set(HEADERS).json(await read());
  } catch (error) {
    sendProblem(response, toProblem(error));
  }
}

interface ConsoleProblem {
  status: number;
  code: string;
  title: string;
  detail?: string;
}

export function sendProblem(response: Response, problem: ConsoleProblem): void {
  response
    .set({ ...HEADERS, ...(problem.status === 503 && { 'retry-after': '1' }) })
    .status(problem.status)
    .type('application/problem+json')
    .send(JSON.stringify({ type: `https://tradewind.dev/problems/${problem.code}`, ...problem }));
}

function toProblem(error: unknown): ConsoleProblem {
  if (tasksErrors.is(error, 'queue-unknown')) return { status: 404, code: 'queue-unknown', title: 'No such queue' };
  if (tasksErrors.is(error, 'tasks-forbidden'))
    return { status: 403, code: 'forbidden', title: "The console's user may not do this on the task broker" };
  return { status: 503, code: 'service-unavailable', title: 'A service does not answer' };
}
