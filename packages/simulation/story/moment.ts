import type { NewEvent } from '@tradewind/messages/envelope.ts';
import type { Version } from '../plan/plan.ts';

/** An occurrence in a run that its failure report (the story) may show. */
export type Moment = RequestMoment | CommitMoment | CallMoment | FaultMoment | ErrorMoment | SkipMoment;

interface OfProcess {
  /** During a release: the version of the process that has acted. */
  version?: Version | undefined;
}

export interface RequestMoment {
  kind: 'request';
  who: string;
  service: string;
  method: string;
  path: string;
  body: object;
  /** Set if an operator has sent it to a route that customers may call too. `owner` does not bind an operator. */
  isAsOperator?: boolean;
  /** The final response, filled in when it arrives. `code` is the problem's code, if any. */
  answer: { status?: number; code?: unknown };
}

/** Events and commands that a service stored together. */
export interface CommitMoment extends OfProcess {
  kind: 'commit';
  service: string;
  streams?: string[];
  /** Set for a step that shares the commit of the moment before. */
  isShared?: boolean;
  events: NewEvent[];
  commands: NewEvent[];
}

/** A call of a user-defined port that reached its adapter. */
export interface CallMoment extends OfProcess {
  kind: 'call';
  service: string;
  port: string;
  method: string;
  /** The call's arguments as text, since the code may mutate the objects later. */
  args: string;
  /** The call's result, such as `→ true`; empty for `undefined`. */
  result: string;
}

/** A fault, a step of a roll-out, or the form in which the system runs. */
interface FaultMoment {
  kind: 'fault' | 'release' | 'form';
  service?: string;
  text: string;
}

/** An error that the code of a service or a visit threw. */
interface ErrorMoment extends OfProcess {
  kind: 'error';
  who: string;
  error: unknown;
}

/** A jump of virtual time, made because everything was only waiting for timers. */
interface SkipMoment {
  kind: 'skip';
  ms: number;
}
