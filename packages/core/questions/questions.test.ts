import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { httpErrors, type HttpClient, type HttpRequest } from '@tradewind/chassis/http/client.ts';
import { inTenant } from '@tradewind/chassis/tenant.ts';
import { checkContracts } from '@tradewind/upkeep/evolution/check.ts';
import { recordOf, serviceRecord } from '@tradewind/upkeep/evolution/record.ts';
import { answer, ask, contract, Refusal, service, system, z, type Part } from 'tradewind';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import { shows } from '../../../test/systems/cinema/contracts.ts';
import showsService, { show } from '../../../test/systems/cinema/shows.ts';
import ticketsService from '../../../test/systems/cinema/tickets.ts';
import type { DeclaredService } from '../services/service.ts';
import { manifestOf } from '../systems/runtime/manifest.ts';
import { assembleSystem } from '../systems/system.ts';

const assemble = (...services: DeclaredService[]) =>
  assembleSystem(system('cinema', { platformRole: 'platform', services, tenants: true }), services);

describe('declaring', () => {
  const plain = contract('shows', { questions: { Price: shows.Price } });
  const free = answer(plain.Price, { run: () => undefined });

  test.each<[() => unknown, string]>([
    [() => service(plain, []), 'nobody answers the question shows.Price: add answer(shows.Price, …)'],
    [() => service(plain, [free, answer(plain.Price, { run: () => undefined })]), 'shows.Price has two answers'],
    [() => service(contract('desk'), [free]), 'desk answers shows.Price, which is not a question of its contract'],
    [() => service(plain, [free, ask(plain.Price)]), 'shows asks its own Price'],
    [() => assemble(ticketsService), 'tickets asks shows.Price, which nobody answers'],
    [
      () => assemble(ticketsService, service(plain, [free], { tenants: true })),
      'tickets asks shows.IsPlanned, which nobody answers',
    ],
    [() => answer({ ...shows.IsPlanned, question: z.object({}) }, show, () => true), 'lacks the field showId'],
  ])('refusal %#', (declare, line) => expect(declare).toThrow(line));

  test('a wrong answer or question is a type error', () => {
    // @ts-expect-error The answer is a boolean.
    answer(shows.IsPlanned, show, () => 'yes');
    // @ts-expect-error The question has no such field.
    answer(shows.Price, { run: ({ cents }) => ({ cents }) });
    // @ts-expect-error A command is no question.
    expect(() => ask(shows.Plan)).toThrow('ask needs a question');
  });

  test('the asker may call the owner, and the gateway offers no question', () => {
    const { services, routes } = manifestOf(assemble(showsService, ticketsService));
    expect(Object.fromEntries(services.map(({ name, calls }) => [name, calls]))).toEqual({
      shows: [],
      tickets: ['shows'],
    });
    expect(routes.filter(({ path }) => path.startsWith('/questions'))).toEqual([]);
  });
});

describe('asking', () => {
  let bed: SystemTestBed;
  let owner: Replica | undefined;
  let sent: HttpRequest[];
  const http: HttpClient = {
    async send(request) {
      sent.push(request);
      if (!owner) throw httpErrors.error('http-unreachable');
      const response = await owner.handler({ ...request, body: Buffer.from(request.body ?? '') });
      return { ...response, body: Buffer.from(response.body) };
    },
  };
  const start = (declared: DeclaredService) => bed.start(declared, { ports: () => ({ http }) });
  beforeEach(() => {
    [bed, owner, sent] = [new SystemTestBed(), undefined, []];
  });
  afterEach(() => bed.stop());

  async function startAsker<Ask>(asking: Part<Ask, never>): Promise<Ask> {
    const got = Promise.withResolvers<Ask>();
    await start(
      service(contract('desk'), [
        { kind: 'custom', uses: [asking], create: ({ use }) => ({ value: got.resolve(use(asking)) }) },
      ]),
    );
    return got.promise;
  }

  test('a worker with one attempt waits while the owner is away or too old, and then gets its answers', async () => {
    const asker = await start(ticketsService);
    const planner = await start(showsService);
    await bed.request(planner, 'POST /shows?tenant=acme', { body: { showId: 's1', cents: 900 } });
    await bed.request(asker, 'POST /tickets?tenant=acme', { body: { ticketId: 't1', showId: 's1' } });
    await bed.clock.sleep(300_000);
    owner = await start(service(contract('shows'), []));
    await bed.clock.sleep(300_000);
    expect([sent.length > 10, bed.happened('tickets')]).toEqual([true, ['ordered']]);
    owner = planner;
    await bed.clock.sleep(60_000);
    expect(bed.stored('tickets').find(({ type }) => type.includes('priced'))?.data).toMatchObject({
      cents: 900,
      isPlanned: true,
    });
  });

  test('only the fields of the contract travel, and each tenant gets its own answer', async () => {
    owner = await start(showsService);
    await bed.request(owner, 'POST /shows?tenant=acme', { body: { showId: 's1', cents: 900 } });
    await bed.clock.sleep(5_000);
    const price = await startAsker(ask(shows.Price));
    const wider = { showId: 's1', secret: 1 };
    const isPlanned = await startAsker(ask(shows.IsPlanned));
    const askFor = (tenant: string | undefined) =>
      inTenant(tenant, () => Promise.all([price(wider), isPlanned(wider)]));
    expect(await askFor('acme')).toEqual([{ cents: 900 }, true]);
    for (const other of ['globex', undefined]) expect(await askFor(other)).toEqual([undefined, false]);
    expect(sent[0]?.body).toBe('{"question":{"showId":"s1"}}');
    const post = (caller: string) =>
      bed.request(owner!, 'POST /questions/shows.Price', { caller, body: { question: wider } });
    expect((await post('service:desk;tenant=acme')).body).toEqual({ answer: { cents: 900 } });
    expect([(await post('operator:olga')).status, (await post('')).status]).toEqual([403, 401]);
  });

  test('a refusal reaches the asker, and a bug on either side is no outage', async () => {
    const declare = (schema: z.ZodType<number>) =>
      contract('maths', { questions: { Half: { question: z.int(), answer: schema } } });
    const maths = declare(z.int());
    const run = (whole: number) => {
      if (whole === 0) throw new Refusal('nothing-there', 'There is nothing to halve.');
      return whole / 2;
    };
    owner = await start(service(maths, [answer(maths.Half, { run })]));
    const half = await startAsker(ask(declare(z.int().positive()).Half));
    await expect(half(0)).rejects.toMatchObject({
      name: 'Refusal',
      code: 'nothing-there',
      message: 'There is nothing to halve.',
    });
    for (const [whole, code] of [
      [1, 'answer-failed'],
      [-2, 'answer-invalid'],
      [0.5, 'question-invalid'],
    ] as const)
      await expect(half(whole)).rejects.toMatchObject({ code, canRetry: false });
  });
});

describe('contracts check', () => {
  type Shapes = [question: z.ZodRawShape, answer: z.ZodRawShape] | undefined;
  const release = (shapes: Shapes): DeclaredService[] => {
    if (!shapes) return [service(contract('shows'), []), service(contract('desk'), [])];
    const own = contract('shows', {
      questions: { Price: { question: z.object(shapes[0]), answer: z.object(shapes[1]) } },
    });
    return [service(own, [answer(own.Price, { run: () => ({}) })]), service(contract('desk'), [ask(own.Price)])];
  };
  const recorded = (shapes: Shapes) =>
    release(shapes).map((each) => serviceRecord.parse(JSON.parse(JSON.stringify(recordOf(each)))));
  const [a, b] = [z.string(), z.string()];
  const usual: Shapes = [{ a }, { a }];

  test.each<[string, Shapes, Shapes, string]>([
    ['no change', usual, usual, ''],
    ['a new question', undefined, usual, 'shows desk'],
    ['a question that is removed', usual, undefined, 'desk shows'],
    ['a new field of the answer', usual, [{ a }, { a, b }], 'shows desk'],
    ['a new field of the question', usual, [{ a, b }, { a }], 'desk shows'],
    [
      'optional fields',
      usual,
      [
        { a, b: b.optional() },
        { a, b: b.optional() },
      ],
      '',
    ],
  ])('%s', (_, before, after, order) => {
    const { verdict, stages } = checkContracts(release(after), recorded(before));
    expect([verdict, stages.flat().join(' ')]).toEqual(['compatible', order]);
  });

  test('services that are deployed as one may change a question in any way, as long as both do', () => {
    const changed = release([{ a }, { a: z.int() }]);
    expect(checkContracts(changed, recorded(usual), { isTogether: true }).findings).toEqual([]);
  });

  test('a change that no order allows, or that an asker of another release cannot follow, is a break', () => {
    const codesOf = (services: DeclaredService[]) =>
      checkContracts(services, recorded(usual)).findings.map(({ level, code, field, services }) => [
        level,
        code,
        field,
        services,
      ]);
    expect(codesOf(release([{ a }, { a: z.int() }]))).toEqual([['break', 'question-edited', 'answer.a', ['desk']]]);
    expect(codesOf(release([{ a, b }, { a }]).slice(0, 1))).toEqual([
      ['break', 'question-edited', 'question.b', ['desk']],
    ]);
    expect(codesOf(release(undefined).slice(0, 1))).toEqual([['break', 'message-unknown', undefined, ['desk']]]);
  });
});
