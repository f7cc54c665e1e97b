import { expect, test } from '@jest/globals';
import type { Delivery, RetryPolicy, Sift, TasksFeatures, DeliveryOutcome } from '../port.ts';
import { outlineOf } from '../sift.ts';
import { done, gate, ids, scripted, task, type TasksTestBed } from './harness.ts';

const quick: RetryPolicy = { attempts: 3, delayMs: 20, factor: 2, maxDelayMs: 100 };
const again = (reason: string, delayMs?: number): DeliveryOutcome => ({
  type: 'retry',
  reason,
  ...(delayMs !== undefined && { delayMs }),
});

export function retriesConformance(use: () => TasksTestBed, features: TasksFeatures): void {
  test('a retry comes again with the next attempt, and when attempts are used up the message is dead, with the last reason', async () => {
    const { tasks, clock, queue, until } = use();
    const { name, send, depth, expectDepth } = await queue({ retry: quick });
    const before = clock.now();
    const flaky = scripted(again('first'), again('second'), again('third'));
    const consumer = await tasks.consume(name, { prefetch: 1 }, flaky.handle);
    await send(1);
    await until('it died', async () => (await depth())?.dead === 1);
    expect(flaky.seen.map(({ attempt }) => attempt)).toEqual([1, 2, 3]);
    const letters = await tasks.deadLetters(name, 10);
    expect(letters).toMatchObject([
      { reason: 'third', attempts: 3, exchange: flaky.seen[0]?.exchange, routingKey: 'key', envelope: { id: '0' } },
    ]);
    // The tolerance is wide, since an adapter may use its server's clock.
    expect(Math.abs((letters[0]?.at ?? 0) - before)).toBeLessThan(60_000);
    await consumer.stop();
    await expectDepth({ ready: 0, unsettled: 0, retrying: 0, dead: 1 });
    expect([...(await tasks.countDeadLetters([name]))]).toEqual([[name, 1]]);
  });

  test('a message that its consumer has kept elsewhere becomes a dead letter, and can be redriven', async () => {
    const { tasks, queue, until } = use();
    const { name, send, depth } = await queue();
    const handler = scripted();
    const consumer = await tasks.consume(name, { prefetch: 1 }, handler.handle);
    await send(1);
    await until('it was taken', () => handler.seen.length === 1);
    const { exchange, routingKey, envelope } = handler.seen[0]!;
    const letter = { exchange, routingKey, envelope, reason: 'it never worked', attempts: 12 };
    await tasks.addDeadLetter(name, letter);
    await until('it is dead', async () => (await depth())?.dead === 1);
    expect(await tasks.deadLetters(name, 10)).toMatchObject([letter]);
    await tasks.redrive(name);
    await until('it came again', () => handler.seen.length === 2);
    expect(handler.seen[1]).toEqual(handler.seen[0]);
    await consumer.stop();
  });

  test('a retry waits at least half of what the policy says, or as long as the handler says', async () => {
    const { tasks, clock, queue, until } = use();
    const at: number[] = [];
    const outcomes = [again('by policy'), again('by handler', 1_000)];
    const { name, send, depth } = await queue({ retry: { attempts: 9, delayMs: 160, factor: 2, maxDelayMs: 1_000 } });
    const consumer = await tasks.consume(name, { prefetch: 1 }, async () => {
      at.push(clock.now());
      return outcomes[at.length - 1] ?? done;
    });
    await send(1);
    await until('it waits', async () => (await depth())?.retrying === 1);
    await until('it was done', () => at.length === 3);
    // A timer of Node may be a millisecond early.
    expect(at[1]! - at[0]!).toBeGreaterThanOrEqual(79);
    expect(at[2]! - at[1]!).toBeGreaterThanOrEqual(999);
    await consumer.stop();
  });

  test('an uncounted retry uses up no attempt, however often it comes', async () => {
    const { tasks, queue, until } = use();
    const { name, send } = await queue({ retry: quick });
    const outage: DeliveryOutcome = { type: 'retry', reason: 'an outage of ours', delayMs: 1, uncounted: true };
    const flaky = scripted(outage, outage, outage, outage, again('counted'), outage);
    const consumer = await tasks.consume(name, { prefetch: 1 }, flaky.handle);
    await send(1);
    await until('it was done', () => flaky.seen.length === 7);
    expect(flaky.seen.map(({ attempt }) => attempt)).toEqual([1, 1, 1, 1, 1, 2, 2]);
    expect(flaky.seen.map(({ retriedUncounted }) => retriedUncounted)).toEqual([undefined, ...Array(6).fill(true)]);
    await consumer.stop();
    expect(await tasks.deadLetters(name, 1)).toEqual([]);
  });

  test('a handler that rejects is a retry, its error the reason', async () => {
    const { tasks, queue, until } = use();
    const { name, send, depth } = await queue({ retry: { ...quick, attempts: 2 } });
    const consumer = await tasks.consume(name, { prefetch: 1 }, async () => {
      throw new Error('NUL \u0000 and half a pair \ud800');
    });
    await send(1);
    await until('it died', async () => (await depth())?.dead === 1);
    expect(await tasks.deadLetters(name, 1)).toMatchObject([
      { attempts: 2, reason: expect.stringMatching(/^NUL .*half a pair/) },
    ]);
    await consumer.stop();
  });

  test('a message that its handler gives up is dead at once; the others go on', async () => {
    const { tasks, queue, until } = use();
    const { name, send, depth, expectDepth } = await queue();
    const hopeless = async ({ envelope: { id } }: Delivery): Promise<DeliveryOutcome> =>
      Number(id) % 2 ? { type: 'dead', reason: `no schema knows ${id}` } : done;
    const consumer = await tasks.consume(name, { prefetch: 1 }, hopeless);
    await send(6);
    await until('all were worked on', async () => (await depth())?.dead === 3);
    await expectDepth({ ready: 0, unsettled: 0, retrying: 0, dead: 3 });
    const letters = await tasks.deadLetters(name, 2);
    expect(letters.map(({ envelope, reason, attempts }) => [envelope.id, reason, attempts])).toEqual([
      ['1', 'no schema knows 1', 1],
      ['3', 'no schema knows 3', 1],
    ]);
    await consumer.stop();
  });

  test('large dead letters are sifted one by one, up to the limit or the end that the reader wants', async () => {
    const { tasks, queue, until } = use();
    const { name, exchange, depth } = await queue();
    const text = 'x'.repeat(700_000);
    for (let id = 0; id < 9; id += 1)
      await tasks.addDeadLetter(name, { ...task(exchange, 'key', id, text), reason: 'no', attempts: 1 });
    await until('all are dead', async () => (await depth())?.dead === 9);
    const list = async (limit: number, sift: Sift) =>
      (await tasks.deadLetters(name, limit, sift)).map(({ envelope }) => [envelope.id, envelope.data]);
    const odd: Sift = (letter) => (Number(letter.envelope.id) % 2 ? outlineOf(letter) : 'skip');
    // On RabbitMQ, a listing may change the order for the next one.
    expect((await list(Infinity, odd)).sort()).toEqual(['1', '3', '5', '7'].map((id) => [id, null]));
    expect(await list(5, outlineOf)).toHaveLength(5);
    let read = 0;
    expect(await list(9, (letter) => ((read += 1) === 3 ? 'end' : outlineOf(letter)))).toHaveLength(2);
    expect(read).toBe(3);
    expect(await tasks.redrive(name)).toBe(9);
  });

  test('redriven dead letters go to the end of their queue, as if never tried: those chosen, then all', async () => {
    const { tasks, queue, until } = use();
    const { name, send, depth, expectDepth } = await queue({ retry: { ...quick, attempts: 2, delayMs: 1 } });
    const failing = await tasks.consume(name, { prefetch: 1 }, async () => again('not yet'));
    await send(4);
    await until('all are dead', async () => (await depth())?.dead === 4);
    await failing.stop();

    await send(2, 4);
    const letters = await tasks.deadLetters(name, 10);
    const ofMessage = (id: string) => letters.find(({ envelope }) => envelope.id === id)?.id ?? '';
    expect(await tasks.redrive(name, [ofMessage('2'), 'no-such-id'])).toBe(1);
    expect((await tasks.deadLetters(name, 10)).map(({ envelope }) => envelope.id).sort()).toEqual(['0', '1', '3']);
    expect(await tasks.redrive(name)).toBe(3);
    expect(await tasks.redrive(name)).toBe(0);
    await expectDepth({ ready: 6, unsettled: 0, retrying: 0, dead: 0 });

    const well = scripted();
    const consumer = await tasks.consume(name, { prefetch: 1 }, well.handle);
    await until('all came', () => well.seen.length === 6);
    expect(well.ids().slice(0, 3)).toEqual(['4', '5', '2']);
    expect(well.ids().slice(3).sort()).toEqual(['0', '1', '3']);
    expect(well.seen.map(({ attempt }) => attempt)).toEqual([1, 1, 1, 1, 1, 1]);
    await consumer.stop();
  });

  test('dead letters are listed oldest first, also when their ids get another digit', async () => {
    const { tasks, queue, until } = use();
    const { name, send, depth } = await queue({ retry: { ...quick, attempts: 1 } });
    const failing = await tasks.consume(name, { prefetch: 1 }, async () => again('never'));
    await send(105);
    await until('all are dead', async () => (await depth())?.dead === 105);
    await failing.stop();
    expect((await tasks.deadLetters(name, 105)).map(({ envelope }) => Number(envelope.id))).toEqual([
      ...Array(105).keys(),
    ]);
  });

  test('a discarded dead letter is neither listed nor redriven, and the others stay', async () => {
    const { tasks, queue, until } = use();
    const { name, send, depth, expectDepth } = await queue({ retry: { ...quick, attempts: 1 } });
    const failing = await tasks.consume(name, { prefetch: 1 }, async () => again('never'));
    await send(3);
    await until('all are dead', async () => (await depth())?.dead === 3);
    await failing.stop();

    const [first, second, third] = await tasks.deadLetters(name, 10);
    expect(await tasks.discard?.(name, [second?.id ?? '', 'no-such-id'])).toBe(1);
    expect(await tasks.deadLetters(name, 10)).toEqual([first, third]);
    expect(await tasks.redrive(name)).toBe(2);
    await expectDepth({ ready: 2, unsettled: 0, retrying: 0, dead: 0 });
  });

  test('dead letters and redrive of a queue that was never declared: the queue is unknown', async () => {
    const { tasks, name } = use();
    await expect(tasks.deadLetters(name('nowhere'), 1)).rejects.toMatchObject({ code: 'queue-unknown' });
    await expect(tasks.redrive(name('nowhere'))).rejects.toMatchObject({ code: 'queue-unknown' });
  });

  test(
    features.retryKeepsOrder
      ? 'a retry that is due comes before what was published after it'
      : 'a retry that is due comes at the end of its queue',
    async () => {
      const { tasks, queue, until } = use();
      const { name, send, depth } = await queue();
      await send(4);
      const second = gate();
      const seen: string[] = [];
      const consumer = await tasks.consume(name, { prefetch: 1 }, async ({ envelope: { id } }) => {
        seen.push(id);
        if (seen.length === 1) return again('once', 10);
        if (id === '1') await second.opened;
        return done;
      });
      await until(
        'the retry is due while the second is in hand',
        async () => seen.length === 2 && (await depth())?.retrying === 0 && (await depth())?.ready === 3,
      );
      second.open();
      await until('all came', () => seen.length === 5);
      expect(seen).toEqual(features.retryKeepsOrder ? ['0', '1', '0', '2', '3'] : ['0', '1', '2', '3', '0']);
      await consumer.stop();
    },
  );

  test('one message that waits for its retry does not hold up the others', async () => {
    const { tasks, queue, until } = use();
    const { name, send, expectDepth } = await queue();
    const one = scripted(again('later', 60_000));
    const consumer = await tasks.consume(name, { prefetch: 1 }, one.handle);
    await send(5);
    await until('the others came', () => one.seen.length === 5);
    expect(one.ids()).toEqual(ids(0, 5));
    await consumer.stop();
    await expectDepth({ ready: 0, unsettled: 0, retrying: 1, dead: 0 });
  });
}
