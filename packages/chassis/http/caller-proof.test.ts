import { expect, test } from '@jest/globals';
import { pino } from 'pino';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { createInProcessHttpClient } from './in-process-client.ts';
import { verifyCallers, signCallers, type CallerVerification } from './caller-proof.ts';
import type { Handler, RawRequest } from './raw.ts';

const clock = new VirtualClock();
const SECRET = 'known to the services';
/** A fake service that echoes the caller, and the other caller headers that reach it. */
const service: Handler = ({ headers }) =>
  Promise.resolve({ status: 200, headers: {}, body: headers['x-caller'] ?? 'nobody' });

function listening(demands: CallerVerification) {
  const lines: string[] = [];
  const logger = pino({}, { write: (line: string) => void lines.push(line) });
  const heard: RawRequest[] = [];
  const guarded = verifyCallers(service, demands, { clock, logger });
  const handler: Handler = (request) => {
    heard.push(request);
    return guarded(request);
  };
  const ask = async (secret: string | undefined, headers: Record<string, string> = { 'x-caller': 'operator:ann' }) => {
    const http = createInProcessHttpClient(() => handler, clock);
    const asked = { service: 'customers', method: 'GET', path: '/', headers, deadline: clock.now() + 1_000 };
    return (await (secret === undefined ? http : signCallers(http, secret)).send(asked)).body.toString();
  };
  return {
    ask,
    heard,
    lines,
    replay: async (change: Record<string, string>) =>
      (await guarded({ ...heard.at(-1)!, headers: { ...heard.at(-1)!.headers, ...change } })).body,
  };
}

test('a caller with a valid signature keeps its identity; any other is anonymous, and that is logged', async () => {
  const { ask, lines } = listening({ secret: SECRET });
  expect(await ask(SECRET)).toBe('operator:ann');
  expect(lines).toEqual([]);
  expect([
    await ask(undefined),
    await ask('another secret'),
    await ask(undefined, { 'x-caller': 'operator:ann', 'x-caller-proof': '' }),
  ]).toEqual(['nobody', 'nobody', 'nobody']);
  expect(lines).toEqual([expect.stringContaining('"caller":"operator:ann","proof":"none"')]);
  expect(await ask(SECRET, {})).toBe('nobody');
});

test('a signature is valid for its caller and deadline only, and does not reveal the secret', async () => {
  const { ask, heard, replay } = listening({ secret: SECRET });
  await ask(SECRET);
  expect(JSON.stringify(heard)).not.toContain(SECRET);
  expect([
    await replay({}),
    await replay({ 'x-caller': 'operator:eve' }),
    await replay({ 'x-deadline': String(clock.now() + 9_000) }),
  ]).toEqual(['operator:ann', 'nobody', 'nobody']);
});

test('a service without a secret trusts every program, but no web page', async () => {
  const { ask } = listening({ secret: undefined });
  expect(await ask(undefined)).toBe('operator:ann');
  expect(await ask(undefined, { 'x-caller': 'operator:ann', origin: 'http://rebound.example' })).toBe('nobody');
});

test('in each step of a rotation, old and new processes believe each other, and afterwards the old secret counts no more', async () => {
  const NEW = 'the next secret';
  const steps = [
    { secret: SECRET },
    { secret: SECRET, accepted: NEW },
    { secret: NEW, accepted: SECRET },
    { secret: NEW },
  ];
  for (const pair of [0, 1, 2].map((at) => steps.slice(at, at + 2)))
    for (const service of pair)
      for (const gateway of pair) expect(await listening(service).ask(gateway.secret)).toBe('operator:ann');
  expect(await listening({ secret: NEW }).ask(SECRET)).toBe('nobody');
  expect(await listening({ secret: NEW, accepted: SECRET }).ask('a third secret')).toBe('nobody');
});
