import { Problem } from '@tradewind/chassis/http/problem.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';

/** Gives a failed call of an upstream a problem that names its limit or its cause. The error's own message has the program's address. */
export function explainFailure(error: unknown, name: string, deadlineMs: number): unknown {
  const { code, cause } = asRecord(error);
  const explain = (problem: string, what: string) => new Problem(problem, `The upstream ${name} ${what}.`);
  switch (code) {
    case 'http-timeout':
    case 'timed-out':
      return explain('deadline-exceeded', `did not begin its answer within its deadline of ${deadlineMs} ms`);
    case 'http-interrupted':
      return asRecord(cause)['code'] === 'UND_ERR_HEADERS_OVERFLOW'
        ? explain('upstream-headers-too-large', 'has answered with more than 16 KiB of headers')
        : explain(
            'deadline-exceeded',
            'has closed the connection before the end of its answer, or has sent no valid HTTP',
          );
    case 'bulkhead-full':
      return explain('overloaded', 'has as many requests in flight as SERVICE_IN_FLIGHT allows');
    default:
      return error;
  }
}
