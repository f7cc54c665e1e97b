import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { storeErrors } from '@tradewind/event-store/port.ts';
import { logErrors, type Log } from '@tradewind/log/port.ts';
import { aggregate, contract, get, id, post, saga, service, worker, z } from 'tradewind';
import { ending, expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import { SagaDirectory } from '../parts/runtime/saga-directory.ts';
import type { ServicePorts } from '../services/runtime/service-ports.ts';
import type { DeclaredService } from '../services/service.ts';

const loan = z.object({ loanId: id });
const report = loan.extend({ reportId: id });
const desk = contract('desk', { commands: { Return: loan, Report: report }, events: { Returned: loan, Lost: report } });
const library = contract('library', { commands: { Shelve: loan }, events: { Shelved: loan } });

const deskService = service(desk, [
  aggregate(desk, 'loan', { id: 'loanId', initial: {}, decide: { Return: (data) => desk.Returned(data) }, evolve: {} }),
  aggregate(desk, 'report', { id: 'reportId', initial: {}, decide: { Report: (data) => desk.Lost(data) }, evolve: {} }),
  post('/returns', desk.Return),
  post('/losses', desk.Report),
]);

let bed: SystemTestBed;
/** What is broken at the moment. */
let broken: Set<'log' | 'desk relay' | 'database' | 'release' | 'reading'>;
let shelveMs: number;
beforeEach(() => {
  bed = new SystemTestBed();
  broken = new Set();
  shelveMs = 0;
});
afterEach(() => (broken.clear(), bed.stop()));

const lending = () => saga(library, 'lending', { input: loan, id: 'loanId' });
const awaitingReturn = (options = {}) =>
  lending()
    .waitFor([desk.Returned, desk.Lost], { key: 'loanId', timeout: '30s', ...options })
    .step(library.Shelve, {
      done: library.Shelved,
      attempts: Infinity,
      when: desk.Returned,
      data(input) {
        if (broken.has('release')) throw new TypeError('this release has a bug');
        return input;
      },
      mayStay: true,
    });

function libraryWith(declared: ReturnType<typeof lending>): DeclaredService {
  const shelve = worker(library.Shelve, { run: (data) => bed.clock.sleep(shelveMs).then(() => library.Shelved(data)) });
  return service(library, [shelve, post('/loans', declared), get('/loans/{id}', declared)]);
}

/** Makes the methods of a port fail while something is broken. */
function failing<Port extends object>(port: Port, isDown: () => boolean, error: Error, methods: string[]): Port {
  const wrap =
    (method: (...all: unknown[]) => unknown) =>
    (...all: unknown[]) =>
      isDown() ? Promise.reject(error) : method(...all);
  const wrapped = Object.entries(port).map(([name, value]) => [
    name,
    methods.includes(name) ? wrap(value as never) : value,
  ]);
  return Object.fromEntries(wrapped) as Port;
}

function start(declared: DeclaredService, sagaDirectory?: SagaDirectory): Promise<Replica> {
  const isDesk = declared === deskService;
  const ports = ({ log, store }: ServicePorts): Partial<ServicePorts> => {
    const isLogDown = () => broken.has('log') || (isDesk && broken.has('desk relay'));
    const subscribe: Log['subscribe'] = (options, handle) =>
      log!.subscribe(options, async (batch) => {
        if (broken.has('log') || broken.has('reading')) throw logErrors.error('log-unavailable');
        return handle(batch);
      });
    const ofStore = ['append', 'load', 'findLevels', 'dueTimers', 'backlog'];
    return {
      sagaDirectory,
      log: failing({ ...log!, subscribe }, isLogDown, logErrors.error('log-unavailable'), [
        'publish',
        'lag',
        'ends',
        'read',
      ]),
      store: failing(store!, () => !isDesk && broken.has('database'), storeErrors.error('store-unavailable'), ofStore),
    };
  };
  return bed.start(declared, { ports });
}

async function lend(pod: Replica, ...loanIds: string[]): Promise<void> {
  for (const loanId of loanIds) await bed.request(pod, 'POST /loans', { body: { loanId } });
  await bed.clock.sleep(1_000);
}

const giveBack = (pod: Replica, loanId: string) => bed.request(pod, 'POST /returns', { body: { loanId } });

async function outcomeOf(pod: Replica, loanId: string, withinMs = 60_000): Promise<unknown> {
  const { reason, outcome, status } = await ending(bed, pod, `/loans/${loanId}`, withinMs);
  return reason ?? outcome ?? status;
}

test('a wait does not let its saga pass a pivot while a cancellation from before its end is unread', async () => {
  const declared = libraryWith(
    lending()
      .wait('30s')
      .step(library.Shelve, { done: library.Shelved, pivot: true })
      .cancelOn(desk.Returned, ({ loanId }) => ({ id: loanId, reason: 'returned' })) as never,
  );
  const [atDesk, pod] = [await start(deskService), await start(declared)];
  await lend(pod, 'returned', 'kept');
  broken.add('log');
  await giveBack(atDesk, 'returned');
  await bed.clock.sleep(120_000);
  broken.clear();
  expect([await outcomeOf(pod, 'returned'), await outcomeOf(pod, 'kept')]).toEqual(['returned', 'confirmed']);
  await expectLedgerToHold(bed, deskService, declared);
});

describe('a wait with a deadline', () => {
  let declared: DeclaredService, pod: Replica, atDesk: Replica;
  async function begin(options = {}, directory?: SagaDirectory) {
    declared = libraryWith(awaitingReturn(options) as never);
    [atDesk, pod] = [await start(deskService, directory), await start(declared, directory)];
    await lend(pod, 'timely', 'late', 'never');
  }
  const outcomes = async () => [
    await outcomeOf(pod, 'timely'),
    await outcomeOf(pod, 'late'),
    await outcomeOf(pod, 'never'),
  ];
  afterEach(() => expectLedgerToHold(bed, deskService, declared));

  test('counts an event by its stamp, if its service was down at the deadline', async () => {
    await begin();
    await pod.stop();
    await giveBack(atDesk, 'timely');
    await bed.clock.sleep(60_000);
    await giveBack(atDesk, 'late');
    await bed.clock.sleep(1_000);
    pod = await start(declared);
    expect(await outcomes()).toEqual(['confirmed', 'step-timed-out', 'step-timed-out']);
  });

  test('that is tolerated goes on without a late event', async () => {
    await begin({ tolerated: true });
    await pod.stop();
    await giveBack(atDesk, 'timely');
    await bed.clock.sleep(60_000);
    await giveBack(atDesk, 'late');
    await bed.clock.sleep(1_000);
    pod = await start(declared);
    expect(await outcomes()).toEqual(['confirmed', 'confirmed', 'confirmed']);
    const shelved = bed.stored('library').filter(({ type }) => type.includes('shelved'));
    expect(shelved.map(({ data }) => data)).toEqual([{ loanId: 'timely' }]);
  });

  test('that is tolerated waits for an event that came in time and is parked, although a late one is read', async () => {
    await begin({ tolerated: true });
    broken.add('release');
    await giveBack(atDesk, 'timely');
    await bed.clock.sleep(60_000);
    broken.clear();
    await bed.request(atDesk, 'POST /losses', { body: { reportId: 'r1', loanId: 'timely' } });
    expect(await outcomeOf(pod, 'timely', 5_000)).toBe('running');
    await pod.stop();
    pod = await start(declared);
    expect(await outcomeOf(pod, 'timely')).toBe('confirmed');
    expect(bed.happened('library')).toEqual(['shelved']);
  });

  test('waits for a group that is stuck only if the saga has an unread event', async () => {
    await begin();
    broken.add('reading');
    await giveBack(atDesk, 'timely');
    await bed.clock.sleep(30_000);
    expect(await outcomeOf(pod, 'never', 0)).toBe('step-timed-out');
    expect(await outcomeOf(pod, 'timely', 120_000)).toBe('running');
    broken.clear();
    expect(await outcomeOf(pod, 'timely')).toBe('confirmed');
  });

  test('waits while an event of its saga is parked', async () => {
    await begin();
    broken.add('release');
    await giveBack(atDesk, 'timely');
    await bed.clock.sleep(120_000);
    expect(await outcomeOf(pod, 'never', 0)).toBe('step-timed-out');
    await pod.stop();
    broken.clear();
    pod = await start(declared);
    expect(await outcomeOf(pod, 'timely')).toBe('confirmed');
  });

  test.each([
    [20, 'confirmed'],
    [40, 'step-timed-out'],
  ])(
    'after an outage of the log, an event that leaves another database %i s later leaves the saga %s',
    async (seconds, outcome) => {
      await begin();
      broken.add('log').add('desk relay');
      await giveBack(atDesk, 'timely');
      await bed.clock.sleep(100_000);
      expect(await outcomeOf(pod, 'never', 0)).toBe('running');
      broken.delete('log');
      await bed.clock.sleep(1_000 * seconds);
      broken.clear();
      expect([await outcomeOf(pod, 'timely'), await outcomeOf(pod, 'never')]).toEqual([outcome, 'step-timed-out']);
    },
  );

  test('waits for as long as the event is in an outbox that its process can see', async () => {
    await begin({}, new SagaDirectory());
    broken.add('desk relay');
    await giveBack(atDesk, 'timely');
    await bed.clock.sleep(120_000);
    broken.clear();
    expect([await outcomeOf(pod, 'timely'), await outcomeOf(pod, 'never')]).toEqual(['confirmed', 'step-timed-out']);
  });

  test('ends at its time if the service that could answer is dead', async () => {
    await begin();
    await atDesk.stop();
    await bed.clock.sleep(30_000);
    expect(await outcomeOf(pod, 'never', 0)).toBe('step-timed-out');
  });
});

describe('a command with one attempt', () => {
  let declared: DeclaredService, pod: Replica;
  beforeEach(async () => {
    declared = libraryWith(
      lending().step(library.Shelve, { done: library.Shelved, timeout: '30s', attempts: 1, mayStay: true }) as never,
    );
    pod = await start(declared);
  });
  afterEach(() => expectLedgerToHold(bed, declared));

  test.each([28, 45, 200])('outlasts %i s without its own database', async (seconds) => {
    shelveMs = 5_000;
    await lend(pod, 'a');
    broken.add('database');
    await bed.clock.sleep(1_000 * seconds);
    broken.clear();
    expect(await outcomeOf(pod, 'a')).toBe('confirmed');
  });

  test('outlasts the time in which its service has no process', async () => {
    shelveMs = 20_000;
    await lend(pod, 'a');
    const stopped = pod.stop();
    await bed.clock.sleep(120_000);
    await stopped;
    pod = await start(declared);
    expect(await outcomeOf(pod, 'a')).toBe('confirmed');
  });

  test('is not cancelled while its answer waits in its own outbox', async () => {
    broken.add('log');
    await lend(pod, 'a');
    await bed.clock.sleep(120_000);
    broken.clear();
    expect(await outcomeOf(pod, 'a')).toBe('confirmed');
  });

  test('still gives up after an outage, if its worker is too slow', async () => {
    shelveMs = 100_000;
    await lend(pod, 'a');
    broken.add('database');
    await bed.clock.sleep(40_000);
    broken.clear();
    expect(await outcomeOf(pod, 'a', 35_000)).toBe('step-timed-out');
    await bed.clock.sleep(100_000);
  });
});
