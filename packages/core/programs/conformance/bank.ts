import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { checkProgram } from '@tradewind/run/programs/check/check.ts';
import { contract, post, remote, saga, service, standIn, system, workload, z } from 'tradewind';
import { assembleSystem } from '../../systems/system.ts';

export const SECRET = 's'.repeat(32);
const order = z.object({ orderId: z.string() });
const shop = contract('shop');
export const bank = contract('bank', {
  commands: { Charge: order, Refund: order },
  events: { Charged: order.extend({ number: z.int() }), Refunded: order, Disputed: order },
  questions: { Whose: { question: order, answer: z.string() } },
});
const sale = saga(shop, 'sale', { input: order, id: 'orderId' })
  .step(bank.Charge, { done: bank.Charged })
  .undo(bank.Refund, { done: bank.Refunded });
export const selling = service(shop, [sale, post('/sales', sale), post('/sales/{orderId}/cancel', sale.cancel)], {
  tenants: true,
});
export const banking = remote(bank, {
  key: 'orderId',
  tenants: true,
  deadline: '2s',
  retries: { attempts: 4, wait: '10ms' },
});
const declaration = system('shop', {
  platformRole: 'platform',
  services: [selling, banking],
  tenants: true,
  standIns: [standIn(bank, { Charged: () => ({ number: 0 }) })],
  workload: workload({
    visits: {
      async buyer({ id: orderId, post, publish }) {
        await post('/sales', { orderId });
        await post(`/sales/${orderId}/cancel`);
        await publish(bank.Disputed, { orderId });
      },
    },
  }),
});
export const whole = {
  ...assembleSystem(declaration, [selling, banking]),
  file: import.meta.filename,
  serviceFiles: new Map(),
};

/** What a test has opened. `closeAll` closes it, the last first. */
export const closing: (() => unknown)[] = [];

export async function closeAll(): Promise<void> {
  for (const close of closing.splice(0).reverse()) await close();
}

export const hmac = (content: string) => createHmac('sha256', SECRET).update(content).digest('hex');
export const event = (name: string, data: object) => ({ type: `tradewind.bank.${name}.v1`, data });
type Command = { id: string; type: string; data: object; tenant: string; undoes?: string };

/**
 * Starts the bank's program, which knows the protocol only from the manual.
 * @param bug the rule that it breaks
 * @param before may hold a call back, or give a status or a body in the place of its answer
 */
export async function startBank(bug = '', before: (call: number) => unknown = () => undefined) {
  const [calls, effects, answers] = [[] as Command[], [] as string[], new Map<string, object>()];
  const perform = ({ undoes, data }: Command) => {
    const number = effects.push(undoes ? 'refund' : 'charge');
    if (undoes) return bug === 'undoes' ? { refusal: { code: 'too-late' } } : { events: [event('refunded', data)] };
    return { refusal: null, events: [event('charged', { ...data, number: bug === 'answers' ? 'one' : number })] };
  };
  const answer = async (command: Command) => {
    if (command.type === 'Whose') return { answer: command.tenant };
    const known = answers.get(command.id);
    if (bug === 'overlaps') await clock.sleep(20);
    if (bug === 'repeats' && command.undoes) answers.delete(command.undoes);
    return known ?? answers.set(command.id, perform(command)).get(command.id);
  };
  const server = createServer(async (request, response) => {
    const [body, signature] = [await text(request), request.headers['tradewind-signature']];
    if (!body || (signature !== hmac(body) && bug !== 'verifies')) return void response.writeHead(401).end();
    const instead = await before(calls.push(JSON.parse(body)));
    if (typeof instead === 'number')
      return void response
        .writeHead(instead, { 'retry-after': '0' })
        .end(`{"detail":"no w\\u00e4y","trace":"${'x'.repeat(400)}"}`);
    const answered = JSON.stringify(instead ?? (await answer(JSON.parse(body))));
    response
      .writeHead(200, { 'tradewind-signature': hmac((bug === 'signs' ? '' : signature) + answered) })
      .end(answered);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  closing.push(() => server.close().closeAllConnections());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, calls, effects };
}

/** Checks a bank's program that has this bug, and returns the rules that the check found broken. */
export async function findBrokenRules(bug: string): Promise<string[]> {
  const quiet = { say: () => undefined, write: () => undefined };
  const options = { url: (await startBank(bug)).url, env: { BANK_PROGRAM_SECRET: SECRET }, ...quiet };
  const { rules } = await checkProgram(whole, { ...banking, remote: banking.remote! }, options);
  return rules.flatMap(({ rule, broken }) => (broken > 0 ? rule : []));
}
