import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { HttpResponse } from '@tradewind/chassis/http/client.ts';
import { checkEvents } from '@tradewind/core/parts/own-events.ts';
import { COMMANDS_PATH, sign, SIGNATURE_HEADER, toCommandEvent } from '@tradewind/core/programs/protocol.ts';
import { programErrors } from '@tradewind/core/programs/reading/errors.ts';
import { eventsIn, readAnswer, toRequest } from '@tradewind/core/programs/runtime/messages.ts';
import { answersTo } from '@tradewind/core/sagas/needs.ts';
import { RetryAfter } from '@tradewind/core/workers/retries.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Contract, Named } from '@tradewind/messages/contract.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import { RULES, type ProgramReport, type Rule } from './rules.ts';
import type { ScriptedCall } from './script.ts';

const COPIES = 8;
/** A program that asks for a later call gets this many, a quarter of a second apart. */
const MOST_CALLS = 40;

type Request = ReturnType<typeof toRequest>;
type Answer = { events: Named[] } | { refusal: string };
/** Without an answer, a call has a fault, which may be one of the rule `signs`. */
type Outcome = Answer | { fault: string; isUnsigned: boolean };

export interface Target {
  contract: Contract;
  secret: string;
  send(request: Omit<Request, 'headers'> & { headers: Record<string, string> }): Promise<HttpResponse>;
}

/** Plays commands at a program as the runtime may send them, and counts how often each rule holds. */
export class Player {
  readonly rules: ProgramReport['rules'] = Object.entries(RULES).map(([rule, says]) => ({
    rule: rule as Rule,
    says,
    tried: 0,
    broken: 0,
  }));
  readonly #target: Target;
  /** The calls whose answers were consistent, by key. */
  readonly #answered = new Map<string, { call: ScriptedCall; answer: Answer }>();

  constructor(target: Target) {
    this.#target = target;
  }

  isBroken(rule: Rule): boolean {
    return this.rules.some((each) => each.rule === rule && each.broken > 0);
  }

  async forge(call: ScriptedCall): Promise<void> {
    const request = this.#toRequest({ ...call, key: `${call.key}:forged` });
    const forgeries = {
      'no signature': {},
      'the signature of another secret': { [SIGNATURE_HEADER]: sign('another secret', request.body) },
      'the signature of another body': { [SIGNATURE_HEADER]: sign(this.#target.secret, '{}') },
    };
    for (const [what, forged] of Object.entries(forgeries)) {
      const headers = { 'content-type': request.headers['content-type'], ...forged };
      const got = await this.#target
        .send({ ...request, headers, acceptsRest: false })
        .then(({ status }) => status, errorMessage);
      this.#judge('verifies', call, got !== 401 && `with ${what} gets ${got}`);
    }
  }

  /** Plays the commands of one saga: alone, or each as several copies at once. */
  async playSaga(calls: ScriptedCall[], overlapping: boolean): Promise<void> {
    let made = {};
    let hasStopped = false;
    for (const scripted of calls) {
      const undone = this.#answered.get(scripted.undoes ?? '');
      if (scripted.undoes ? !(undone && hadEffect(undone.call, undone.answer)) : hasStopped) continue;
      const call = withFields(scripted, made);
      const answer = await this.#playCall(call, overlapping ? COPIES : 1);
      if (!answer) return;
      hasStopped ||= !hadEffect(call, answer);
      made = { ...made, ...fieldsMadeBy(call, answer) };
    }
  }

  /** Sends each command again, after all others. */
  async repeatAll(rule: 'repeats' | 'remembers'): Promise<void> {
    // A program that counts its answers from the start would give the same ones in the same order.
    for (const { call, answer } of [...this.#answered.values()].reverse())
      this.#compare(rule, call, answer, await this.#perform(call));
  }

  /** Lists the commands whose answer stays the same under a new key, so that it would not show a second effect either. */
  async findUnjudged(): Promise<string[]> {
    const done = [...this.#answered.values()].filter(({ call, answer }) => hadEffect(call, answer));
    const unjudged = [];
    for (const [type, { call, answer }] of new Map(done.map((each) => [each.call.command.type, each])))
      if (isDeepStrictEqual(answer, await this.#perform({ ...call, key: `${call.key}:anew` }))) unjudged.push(type);
    return unjudged;
  }

  async #playCall(call: ScriptedCall, copies: number): Promise<Answer | undefined> {
    const outcomes = await Promise.all(Array.from({ length: copies }, () => this.#perform(call)));
    const answers = outcomes.filter((each): each is Answer => !('fault' in each));
    const answer = this.#judgeAnswer(call, answers[0] ?? outcomes[0]);
    if (!answer) return undefined;
    // A copy may fail, as on a unique index. The runtime would send it again, as the next line does.
    const again = [...answers, await this.#perform(call)];
    const other = again.find((each) => !isDeepStrictEqual(each, answer));
    this.#compare(copies > 1 ? 'overlaps' : 'repeats', call, answer, other ?? answer);
    if (!other) this.#answered.set(call.key, { call, answer });
    return answer;
  }

  #judgeAnswer(call: ScriptedCall, outcome: Outcome = { events: [] }): Answer | undefined {
    const rule = call.undoes ? 'undoes' : 'answers';
    if ('fault' in outcome)
      return void this.#judge(outcome.isUnsigned ? 'signs' : rule, call, `fails: ${outcome.fault}`);
    this.#judge('signs', call, false);
    this.#judge(rule, call, !fitsStep(call, outcome) && `gets ${describe(outcome)}, with which its saga cannot go on`);
    return outcome;
  }

  #compare(rule: Rule, call: ScriptedCall, first: Answer, other: Outcome): void {
    this.#judge(rule, call, !isDeepStrictEqual(first, other) && `gets ${describe(first)}, and then ${describe(other)}`);
  }

  #judge(rule: Rule, { command, data }: ScriptedCall, fault: string | false): void {
    for (const count of this.rules.filter((each) => each.rule === rule)) {
      count.tried += 1;
      if (!fault) continue;
      count.broken += 1;
      count.example ??= `${command.type} ${JSON.stringify(data)} ${fault.replaceAll(/\s+/g, ' ')}`;
    }
  }

  async #perform(call: ScriptedCall, calls = 1): Promise<Outcome> {
    const { contract, secret, send } = this.#target;
    const request = this.#toRequest(call);
    try {
      return { events: checkEvents(contract, eventsIn(contract, readAnswer(request, await send(request), secret))) };
    } catch (error) {
      if (error instanceof Refusal) return { refusal: error.code };
      if (error instanceof RetryAfter && calls < MOST_CALLS)
        return sleep(250).then(() => this.#perform(call, calls + 1));
      const fault = errorMessage(error instanceof RetryAfter ? error.cause : error);
      return { fault, isUnsigned: programErrors.is(error, 'program-unproven') };
    }
  }

  /** Each call has its own trace context, so that a program which takes the whole body for the key is found out. */
  #toRequest(call: ScriptedCall): Request {
    const traceparent = `00-${randomBytes(16).toString('hex')}-${randomBytes(8).toString('hex')}-00`;
    return toRequest(COMMANDS_PATH, toCommandEvent({ ...call, traceparent }), this.#target.secret);
  }
}

const hasOneOf = (types: readonly { type: string }[], events: Named[]) =>
  events.some(({ type }) => types.some((each) => each.type === type));

function hadEffect({ step }: ScriptedCall, answer: Answer): boolean {
  return 'events' in answer && !hasOneOf([...(step?.rejected ?? []), ...(step?.tolerated ?? [])], answer.events);
}

function fitsStep({ step, undoes }: ScriptedCall, answer: Answer): boolean {
  if (!('events' in answer)) return !undoes;
  if (!step || answer.events.length === 0) return true;
  return hasOneOf(answersTo(step), answer.events) && !(undoes && hasOneOf(step.rejected, answer.events));
}

/** Returns the fields that an answer adds to its command, such as the id of a charge. */
function fieldsMadeBy({ data }: ScriptedCall, answer: Answer): object {
  const fields = ('events' in answer ? answer.events : []).flatMap((event) => Object.entries(asRecord(event.data)));
  return Object.fromEntries(fields.filter(([name]) => !(name in asRecord(data))));
}

/** The script has a stand-in's values in those fields, and the program needs its own. */
function withFields(call: ScriptedCall, made: object): ScriptedCall {
  const data = asRecord(call.data);
  const replaced = Object.entries(made).filter(([name]) => name in data);
  return replaced.length > 0 ? { ...call, data: { ...data, ...Object.fromEntries(replaced) } } : call;
}

function describe(outcome: Outcome): string {
  if ('fault' in outcome) return `no answer (${outcome.fault})`;
  if ('refusal' in outcome) return `the refusal ${outcome.refusal}`;
  return outcome.events.map(({ type, data }) => `${type} ${JSON.stringify(data)}`).join(', ') || 'no event';
}
