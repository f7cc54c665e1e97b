import type { Reaction, Worker } from '../design/design.ts';
import { partNamed, partsOf } from '../design/lookups.ts';
import type { Call } from '../play/provider.ts';
import { callsOf, describeCall, keyOf } from './calls.ts';
import { originOf, traitsOf, type Finding, type Observed } from './observed.ts';

type Caller = Worker | Reaction;

/** The shortest waits that a design has allow half as many calls of one command in this time. */
const BACKOFF = { withinMs: 15_000, mostCalls: 40 };
/** Without faults, work that is due begins within this time. */
const PROMPT_MS = 3_000;
/** So many less urgent calls may have been claimed before an urgent command was seen. */
const MOST_PASSING = 4;

/** A command that keeps failing backs off. Without faults, a retry comes when it is due, and urgent commands go first. */
export function* judgePace(observed: Observed): Iterable<Finding> {
  for (const part of partsOf(observed.design, 'worker', 'reaction')) {
    const calls = callsOf(observed, part.name);
    const commands = [...Map.groupBy(calls, ({ key }) => key).values()];
    const findings = commands.flatMap((own) => [
      ...judgeBackoff(part, own),
      ...(observed.isCalm ? [...judgeRetry(observed, part, own), ...judgeUrgency(observed, part, own[0]!, calls)] : []),
    ]);
    yield* new Map(findings.map((finding) => [finding.oracle, finding])).values();
  }
}

function* judgeBackoff({ name }: Caller, calls: Call[]): Iterable<Finding> {
  const hurried = calls.find(
    ({ beganAt }, index) => (calls[index + BACKOFF.mostCalls]?.beganAt ?? Infinity) - beganAt < BACKOFF.withinMs,
  );
  if (!hurried) return;
  const detail = `${hurried.data.mark} has ${calls.length} calls`;
  const traits = traitsOf({
    'retry-after': calls.filter(({ result }) => result === 'turned-away').length > BACKOFF.mostCalls / 2,
  });
  yield { oracle: 'a-failing-command-backs-off', part: name, detail, traits };
}

/** Only a limit of the whole worker, a slow call or a provider that turns all away may hold back the first retry of a key. */
function* judgeRetry({ design }: Observed, part: Caller, [failed, retry]: Call[]): Iterable<Finding> {
  const { slowMs, busy, hasDeadKeys } = design.provider ?? {};
  if (!retry || failed!.result === 'dead-key' || !hasOnlyKeyLimits(part) || slowMs || busy) return;
  if (retry.beganAt - failed!.endedAt <= 2 * (part.retries?.waitMs ?? 200) + PROMPT_MS) return;
  const detail = `${describeCall(failed!)} fails, and is retried ${describeCall(retry)}`;
  yield {
    oracle: 'a-keys-trouble-stays-its-own',
    part: part.name,
    detail,
    traits: traitsOf({ 'dead-keys': hasDeadKeys }),
  };
}

function hasOnlyKeyLimits({ limits = {} }: Caller): boolean {
  return limits.each?.by === 'thingId' && (limits.atOnce ?? limits.perSecond) === undefined;
}

/** While a command waits and nothing of its key runs or fails, no less urgent command of another key begins. */
function* judgeUrgency(observed: Observed, part: Caller, first: Call, calls: Call[]): Iterable<Finding> {
  const dueAt = dueTimeOf(observed, first);
  if (!part.priority || part.limits?.each?.perSecond || calls.some(({ result }) => result !== 'applied')) return;
  const ofKey = listInLine(observed, part, first, calls);
  const passing = calls
    .filter((call) => call.data.amount > first.data.amount && !ofKey.includes(call))
    .filter((call) => listInLine(observed, part, call, calls).every(({ data }) => data.amount > first.data.amount))
    .filter(({ beganAt }) => dueAt + PROMPT_MS / 3 < beganAt && beganAt < first.beganAt)
    .filter(({ beganAt }) => !ofKey.some((own) => own.beganAt <= beganAt && beganAt <= own.endedAt + 100));
  if (passing.length <= MOST_PASSING) return;
  const detail = `${passing.length} less urgent calls go before ${describeCall(first)}`;
  const traits = traitsOf({ 'behind-its-key': ofKey.some(({ beganAt }) => beganAt < first.beganAt) });
  yield { oracle: 'urgent-commands-go-first', part: part.name, detail, traits };
}

/** Lists the calls of one call's key, or of its reaction's stream. They wait for each other, and share the highest priority. */
function listInLine({ design }: Observed, part: Caller, call: Call, calls: Call[]): Call[] {
  const stream = streamOf(design, part, call);
  return calls.filter(
    (other) =>
      (part.limits?.each !== undefined && keyOf(part, other) === keyOf(part, call)) ||
      (stream !== undefined && streamOf(design, part, other) === stream),
  );
}

/** Names the stream whose order a call keeps. A worker's call has one if a reaction has sent its command. */
function streamOf(design: Observed['design'], part: Caller, { data }: Call): string | undefined {
  const hasSent = ({ name, sends, on }: Reaction) =>
    sends?.to === part.name && data.path.endsWith(`>${sends.maps ? name : on}`);
  const reaction = part.kind === 'reaction' ? part : partsOf(design, 'reaction').find(hasSent);
  const source = reaction && reaction.order !== 'any' ? partNamed(design, reaction.on) : undefined;
  return source?.kind === 'aggregate' ? `${source.name} ${data[source.id]}` : undefined;
}

/** The time is known only for a command that follows straight from the event of a request. */
function dueTimeOf(observed: Observed, { data }: Call): number {
  return /^route>\w+(>react\d+)?$/.test(data.path) ? (originOf(observed, data)?.answered.at ?? Infinity) : Infinity;
}
