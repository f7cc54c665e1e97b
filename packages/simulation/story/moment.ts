import type { NewEvent } from '@tradewind/messages/envelope.ts';

/** Something that happened in a run, of which its story may tell. */
export type Moment = RequestMoment | CommitMoment | CallMoment | FaultMoment | ErrorMoment | SkipMoment;

export interface RequestMoment {
  kind: 'request';
  who: string;
  service: string;
  method: string;
  path: string;
  body: object;
  /** Filled in when the final answer comes. `code` is that of a problem. */
  answer: { status?: number; code?: unknown };
}

/** Events and commands that a service stored together. */
export interface CommitMoment {
  kind: 'commit';
  service: string;
  events: NewEvent[];
  commands: NewEvent[];
}

/** A call of one of the system's own ports that reached its adapter. */
export interface CallMoment {
  kind: 'call';
  service: string;
  port: string;
  method: string;
  /** As text, since the code may change the objects later. */
  args: string;
  /** Such as `→ true`; empty for `undefined`. */
  result: string;
}

interface FaultMoment {
  kind: 'fault';
  service?: string;
  text: string;
}

/** An error that the code of a service or a visit threw. */
interface ErrorMoment {
  kind: 'error';
  who: string;
  error: unknown;
}

/** Time jumped, since everything only waited. */
interface SkipMoment {
  kind: 'skip';
  ms: number;
}
