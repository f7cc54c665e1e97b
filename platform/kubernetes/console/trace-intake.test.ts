import { afterEach, expect, test } from '@jest/globals';
import { TraceIntake } from './trace-intake.ts';

const TRACE = '0af7651916cd43dd8448eb211c80319c';
const ORDER = 'o-1';
const running: TraceIntake[] = [];
afterEach(async () => {
  await Promise.all(running.splice(0).map((each) => each.stop()));
});

async function start(peers?: string): Promise<TraceIntake & { url: string }> {
  const intake = new TraceIntake({ host: '127.0.0.1', port: 0, peers });
  running.push(intake);
  await intake.start();
  return intake as TraceIntake & { url: string };
}

/** Sends spans by OTLP, as a collector does. */
async function send({ url }: { url: string }, ...spanIds: string[]): Promise<void> {
  const spans = spanIds.map((spanId, index) => ({
    traceId: TRACE,
    spanId,
    name: 'publish',
    startTimeUnixNano: String(1_000_000 * (index + 1)),
    endTimeUnixNano: String(1_000_000 * (index + 2)),
    attributes: [{ key: 'messaging.message.conversation_id', value: { stringValue: ORDER } }],
  }));
  const answer = await fetch(`${url}/v1/traces`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ resourceSpans: [{ scopeSpans: [{ spans }] }] }),
  });
  expect(answer.status).toBe(200);
}

const idsOf = async (intake: TraceIntake) => (await intake.find(ORDER)).spans.map(({ spanId }) => spanId);
const [A, B, C] = ['a'.repeat(16), 'b'.repeat(16), 'c'.repeat(16)];

test('a trace whose spans went to two consoles is whole in the one that asks the other, each span once', async () => {
  const other = await start();
  const asked = await start(new URL(other.url).host);
  await send(other, A, B);
  await send(asked, C, B);
  expect((await idsOf(asked)).sort()).toEqual([A, B, C]);
  expect(await asked.recent()).toMatchObject([{ traceId: TRACE, correlationIds: [ORDER] }]);
  expect((await idsOf(other)).sort()).toEqual([B, A].sort());
});

test('a console that is away takes only its own part with it', async () => {
  const away = await start();
  const asked = await start(new URL(away.url).host);
  await send(asked, A);
  await away.stop();
  expect(await idsOf(asked)).toEqual([A]);
});

test('who may send traces gets neither the console nor a token', async () => {
  const { url } = await start();
  for (const path of ['/', '/console', '/console/api/session', '/.well-known/jwks.json'])
    expect([path, (await fetch(`${url}${path}`)).status]).toEqual([path, 404]);
});
