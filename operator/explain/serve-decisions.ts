import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Handler, RawResponse } from '@tradewind/chassis/http/raw.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { request } from 'undici';
import { urlHost } from '../kubernetes/pods.ts';
import { describeDecision, type Decision } from './decision.ts';

interface DecisionPages {
  clock: Clock;
  /** Returns the latest scaling decisions by resource name, or undefined if this process is not the leader. */
  decisions(): ReadonlyMap<string, Decision> | undefined;
  /** Returns the address of the leader's pod. */
  leader(): string | undefined;
  /** The port on which every operator process serves the decisions. */
  port: number;
}

const PATH = '/decisions/';
const ASKED_BY_ANOTHER = 'x-asked-by-another';
const ANSWER_WITHIN_MS = 3_000;

/** Adds the route `/decisions/NAME`, so that any operator process can show the leader's latest scaling decision. */
export function withDecisions(handler: Handler, { clock, decisions, leader, port }: DecisionPages): Handler {
  return async (asked) => {
    if (asked.method !== 'GET' || !asked.path.startsWith(PATH)) return handler(asked);
    const known = decisions();
    if (!known) {
      const address = asked.headers[ASKED_BY_ANOTHER] ? undefined : leader();
      return address === undefined
        ? text(503, 'No operator leads at the moment.')
        : askLeader(address, port, asked.path);
    }
    const name = asked.path.slice(PATH.length);
    const decision = known.get(name);
    return decision
      ? text(200, describeDecision(decision, clock.now()))
      : text(404, `There is no ResilientService ${name} with signals, or it has not been reconciled yet.`);
  };
}

async function askLeader(address: string, port: number, path: string): Promise<RawResponse> {
  try {
    const headers = { [ASKED_BY_ANOTHER]: 'yes' };
    const answer = await request(`http://${urlHost(address)}:${port}${path}`, {
      headers,
      signal: AbortSignal.timeout(ANSWER_WITHIN_MS),
    });
    return { status: answer.statusCode, headers: TEXT, body: await answer.body.text() };
  } catch (error) {
    return text(503, `The leader does not answer: ${errorMessage(error)}`);
  }
}

const TEXT = { 'content-type': 'text/plain; charset=utf-8' };

function text(status: number, body: string): RawResponse {
  return { status, headers: TEXT, body: `${body}\n` };
}
