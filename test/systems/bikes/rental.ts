import { aggregate, contract, get, id, post, saga, service, system, versions, view, worker, z } from 'tradewind';
import { visitors } from './workload.ts';

const rent = z.object({ rentalId: id, bikeId: id });
const withDays = rent.extend({ days: z.int() });
const toDays = (old: z.infer<typeof rent>) => ({ ...old, days: 1 });
const FORMS = {
  first: rent,
  prepared: versions(rent).next(withDays, toDays, { writeOld: (data) => rent.parse(data) }),
  unprepared: versions(rent).next(withDays, toDays),
};

/**
 * Declares a release of a bike rental. `prepared` adds a step, and can be taken back. `unprepared` writes a version and an event
 * that `first` cannot read.
 */
export function rental(release: keyof typeof FORMS) {
  const isChecked = release === 'unprepared';
  const fleet = contract('fleet', {
    commands: { Rent: rent },
    events: {
      Rented: FORMS[release] as typeof withDays,
      ...((isChecked && { Checked: rent }) as { Checked: typeof rent }),
    },
  });
  const bike = aggregate(fleet, 'bike', {
    id: 'bikeId',
    initial: {},
    decide: { Rent: (data) => [...(isChecked ? [fleet.Checked(data)] : []), fleet.Rented({ ...data, days: 1 })] },
    evolve: {},
  });
  const count = (row: { events: number } | undefined, { bikeId }: { bikeId: string }) => ({
    bikeId,
    events: (row?.events ?? 0) + 1,
  });
  const bikes = view('bikes', {
    from: [fleet],
    row: z.object({ bikeId: id, events: z.int() }),
    key: 'bikeId',
    on: { Rented: count, ...((isChecked && { Checked: count }) as object) },
  });
  const desk = contract('desk', { commands: { Greet: rent }, events: { Greeted: rent } });
  const begun = saga(desk, 'rental', { input: rent, id: 'rentalId' });
  const greeted = release === 'prepared' ? begun.step(desk.Greet, { done: desk.Greeted, mayStay: true }) : begun;
  const renting = greeted.step(fleet.Rent, { done: fleet.Rented, timeout: '10m', mayStay: true }).wait('30d');
  return system('rental', {
    services: [
      service(fleet, [bike, get('/bikes', bikes, { roles: [], shared: true, shows: 'all' })]),
      service(desk, [
        worker(desk.Greet, { run: desk.Greeted }),
        post('/rentals', renting, { roles: [], shared: true, takes: 'all' }),
      ]),
    ],
    workload: visitors,
  });
}
