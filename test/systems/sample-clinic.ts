import { aggregate, contract, get, personal, post, saga, service, system, view, worker, workload, z } from 'tradewind';

// A system for tests, with personal data in each kind of message and part.

const name = personal(z.string().min(1), { subject: 'patientId' });
const mail = personal(z.email(), { subject: 'patientId', erased: 'erased@example.invalid' });
const patient = z.object({ patientId: z.string(), name, mail });
const visit = z.object({ visitId: z.string(), patientId: z.string(), name });
const admission = visit.extend({ wardId: z.string() });

export const patients = contract('patients', {
  commands: { Register: patient, Admit: admission, Tick: z.object({ wardId: z.string() }) },
  events: { Registered: patient, Admitted: admission, Ticked: z.object({ wardId: z.string() }) },
});
export const visits = contract('visits', { commands: { Greet: visit }, events: { Greeted: visit } });

const record = aggregate(patients, 'patient', {
  id: 'patientId',
  initial: { name: '', mail: '' },
  decide: { Register: patients.Registered },
  evolve: { Registered: (_, data) => ({ name: data.name, mail: data.mail }) },
});

export const ward = aggregate(patients, 'ward', {
  id: 'wardId',
  initial: { names: [] as string[] },
  decide: {
    Admit: patients.Admitted,
    Tick: (data: { wardId: string }) => Array.from({ length: 200 }, () => patients.Ticked(data)),
  },
  evolve: { Admitted: ({ names }, data) => ({ names: [...names, data.name] }) },
  snapshots: 'one',
});

const visiting = saga(visits, 'visit', { input: admission, id: 'visitId' })
  .step(patients.Admit, { done: patients.Admitted, mayStay: true })
  .step(visits.Greet, { done: visits.Greeted, mayStay: true });

/** A name with this word makes the worker and the view fail with an error that quotes it. */
export const POISON = 'Poison';

const greet = worker(visits.Greet, {
  retries: { attempts: 8 },
  run(data) {
    if (data.name.includes(POISON)) throw new Error(`${data.name} cannot be greeted`);
    return visits.Greeted(data);
  },
});

const directory = view('directory', {
  from: [patients],
  row: z.object({ patientId: z.string(), greeting: personal(z.string(), { subject: 'patientId' }), visits: z.int() }),
  key: 'patientId',
  on: {
    Registered(row, { patientId, name: given }) {
      if (given.includes(POISON)) throw new Error(`${given} cannot be listed`);
      return { patientId, greeting: `Dear ${given}`, visits: row?.visits ?? 0 };
    },
    Admitted: (row, { patientId }) => ({ patientId, greeting: '', ...row, visits: (row?.visits ?? 0) + 1 }),
  },
});

export const patientsService = service(patients, [
  record,
  ward,
  post('/patients', patients.Register),
  post('/wards/{wardId}/ticks', patients.Tick),
  get('/patients/{patientId}', record),
  get('/wards/{wardId}', ward),
]);

export const visitParts = [
  greet,
  visiting,
  directory,
  post('/visits', visiting),
  get('/visits/{visitId}', visiting),
  get('/directory/{patientId}', directory),
];

export const visitsService = service(visits, visitParts);

export const clinicWorkload = workload({
  count: 6,
  visits: {
    async patient({ id: patientId, post: send, get: read, sleep, random }) {
      const given = `Name of ${patientId}`;
      await send('/patients', { patientId, name: given, mail: 'a@b.example' });
      await send('/visits', { visitId: patientId, wardId: 'w', patientId, name: given });
      const isErased = random.chance(0.5);
      if (isErased) await send('/personal-data/patients/erasures', { subject: patientId, accept: ['open-sagas'] });
      await sleep('5001ms');
      const shown = (await read(`/patients/${patientId}`)).body.state.name;
      if (shown !== (isErased ? '[erased]' : given)) throw new Error(`${patientId} is shown as ${shown}`);
      const again = isErased && (await send('/patients', { patientId, name: given, mail: 'a@b.example' }));
      if (again && again.status === 200) throw new Error(`${patientId} is erased, and has registered again`);
    },
  },
});

export default system('clinic', { services: [patientsService, visitsService], workload: clinicWorkload });
