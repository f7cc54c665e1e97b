import type { Calling, Reaction, Worker } from '../design/design.ts';
import { isPrivate, partNamed } from '../design/lookups.ts';
import { printDenial } from './aggregate.ts';
import { printReport } from './book.ts';
import { code, toSource, type Options } from './code.ts';
import { toDuration, type Printed, type Printer } from './printer.ts';

/** Prints the port of the provider, and the function by which all workers call it. */
export function printProvider(printer: Printer): string {
  printer.used.add('settings');
  const options = printer.options('port', {
    uses: [code('providerSettings')],
    open: code(`({ use }) => ({
      async call(request, signal) {
        const body = JSON.stringify({ ...request, process: String(process.pid), beganAt: Date.now() });
        const response = await fetch(use(providerSettings).PROVIDER_URL, { method: 'POST', body, signal });
        await response.text();
        return { status: response.status, retryAfter: response.headers.get('retry-after') };
      },
    })`),
    simulate: code('() => ({ call: async () => ({ status: 200 }) })'),
  });
  return `const providerSettings = settings({ PROVIDER_URL: z.url() });
    const provider = port('provider', ${toSource(options)});

    async function call(worker, data, { use, key, undoes, tenant, signal }, { ignoresSignal, holds, effect } = {}) {
      const request = { worker, key, undoes, tenant, data };
      const { status, retryAfter } = await use(provider).call(request, ignoresSignal ? undefined : signal);
      if (status === 429) throw new RetryAfter(retryAfter, { holds, effect });
      if (status === 503 && effect) throw new CallFailure('The provider is away.', { effect });
      if (status !== 200) throw new Error('The provider answers ' + status);
    }`;
}

export function printWorker(printer: Printer, part: Worker): Printed {
  const { name, asks, denies } = part;
  const fact = `...via('${name}', data), key: context.key`;
  const question = printQuestion(printer, part);
  const report = printReport(printer, part);
  const doing = printer.options('worker', {
    ...optionsOf(printer, part),
    uses: ['provider', ...(asks ? [`${name}Question`] : []), ...report.books].map(code),
    run: code(`async (data, context) => {
      ${printCall(printer, name, part)}
      ${printDenial(printer, part, fact, denies)}
      return ${report.message}({ ${fact}${question.field} });
    }`),
  });
  const undoing = printer.options('worker', {
    uses: [code('provider')],
    run: code(`async (data, context) => {
      await call('${name}', data, context);
      return ${printer.message('Undid', name)}({ ${fact} });
    }`),
  });
  return {
    source: `${question.declaration}
      ${report.declaration}
      const ${name} = worker(${printer.message('Do', name)}, ${toSource(doing)});
      const undo${name} = worker(${printer.message('Undo', name)}, ${toSource(undoing)});`,
    listed: [name, `undo${name}`],
  };
}

function printQuestion(printer: Printer, { name, asks }: Worker): { declaration: string; field: string } {
  const asked = asks === undefined ? undefined : partNamed(printer.design, asks);
  if (asked?.kind !== 'aggregate') return { declaration: '', field: '' };
  const options = toSource(printer.options('ask', {}));
  return {
    declaration: `const ${name}Question = ask(${printer.message('Count', asked.name)}, ${options});`,
    field: `, asked: (await context.use(${name}Question)({ ${asked.id}: data.${asked.id} }))?.count`,
  };
}

export function printReaction(printer: Printer, part: Reaction): Printed {
  const { name, sends } = part;
  const reach = sends && reachOf(printer, sends.to);
  const options = printer.options('on', { name: part.isNamed && name, from: part.from, order: part.order, ...reach });
  const reaction = `on(${printer.message('Did', part.on)}, ${toSource(options)})`;
  printer.used.add(sends ? 'on.send' : 'on.run');
  const effect = sends
    ? `send(${printer.message('Do', sends.to)}${sends.maps ? `, ${printMapping(name, sends.maps.skips)}` : ''})`
    : `run(async (data, context) => { ${printCall(printer, name, part)} }, ${toSource(printer.options('worker', optionsOf(printer, part)))})`;
  return { source: `const ${name} = ${reaction}.${effect};`, listed: [name] };
}

/** Returns the options that say whose aggregate the command of a reaction or a schedule may reach. */
export function reachOf(printer: Printer, to: string): Options {
  const target = partNamed(printer.design, to);
  const isOwned = target.kind === 'aggregate' && isPrivate(target.access);
  return isOwned ? { owner: 'customerId' } : { shared: printer.extra('step.shared', true) };
}

/** Prints the function that passes an event's data on, unless it has the amount that is skipped. */
export function printMapping(name: string, skips: number | undefined): string {
  return `(data) => ${skips === undefined ? '' : `data.amount === ${skips} ? undefined : `}via('${name}', data)`;
}

function printCall(printer: Printer, name: string, { ignoresSignal, holds, knowsEffect }: Calling): string {
  const effect = knowsEffect && 'none';
  printer.options('RetryAfter', { holds, effect });
  if (effect) printer.options('CallFailure', { effect });
  return `await call('${name}', data, context, ${toSource({ ignoresSignal, holds, effect })});`;
}

function optionsOf(printer: Printer, { deadlineMs, limits, priority, retries }: Calling): Options {
  return {
    uses: [code('provider')],
    deadline: toDuration(deadlineMs),
    limits: limits && { atOnce: limits.atOnce, perSecond: limits.perSecond, each: keyOptionsOf(printer, limits) },
    priority: priority && code('(data) => Math.min(data.amount, 5)'),
    retries: retries && {
      attempts: retries.attempts && code('Infinity'),
      wait: toDuration(retries.waitMs),
      maxWait: toDuration(retries.maxWaitMs),
    },
  };
}

function keyOptionsOf({ design }: Printer, { each }: NonNullable<Calling['limits']>): Options | undefined {
  if (!each) return undefined;
  if (each.by === 'tenant' && !design.tenants) throw new Error('the design has no tenants');
  const { by, isFunction, atOnce, perSecond, keepsLatest } = each;
  const key = isFunction && by !== 'tenant' ? code(`(data) => data.${by}`) : by;
  return { by: key, atOnce, perSecond, keep: keepsLatest && 'latest' };
}
