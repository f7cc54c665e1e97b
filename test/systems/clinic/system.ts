import express from 'express';
import {
  aggregate,
  callerOf,
  contract,
  get,
  id,
  invariant,
  on,
  personal,
  post,
  router,
  saga,
  schedule,
  service,
  system,
  view,
  webhook,
  worker,
  z,
} from 'tradewind';

// A system with each kind of part, whose tenants all use the same ids.

const patient = z.object({ patientId: id });
const named = patient.extend({ name: personal(z.string(), { subject: 'patientId' }), doctorId: id });
const visit = named.extend({ visitId: id });
const paid = z.object({ visitId: id });
const noted = patient.extend({ by: z.string() });

export const clinic = contract('clinic', {
  commands: { Admit: named, Treat: visit, Note: noted, Bill: paid },
  events: { Admitted: named, Treated: visit, Noted: noted, Billed: paid.extend({ tenant: z.string() }), Paid: paid },
});

const patients = aggregate(clinic, 'patient', {
  id: 'patientId',
  initial: { name: '', doctorId: '', notes: new Array<string>() },
  decide: { Admit: (data, { doctorId }) => (doctorId ? [] : clinic.Admitted(data)), Note: clinic.Noted },
  evolve: {
    Admitted: (state, { name, doctorId }) => ({ ...state, name, doctorId }),
    Noted: (state, { by }) => ({ ...state, notes: [...state.notes, by] }),
  },
});

const treat = worker(clinic.Treat, {
  limits: { each: { by: 'tenant', atOnce: 1 } },
  run: (data, { runtime }) => runtime.clock.sleep(400).then(() => clinic.Treated(data)),
});
const bill = worker(clinic.Bill, { run: (data, { tenant = 'none' }) => clinic.Billed({ ...data, tenant }) });

const billing = saga(clinic, 'billing', { input: paid, id: 'visitId' }).step(clinic.Bill, {
  done: clinic.Billed,
  mayStay: true,
});
export const visiting = saga(clinic, 'visit', { input: visit, id: 'visitId' })
  .step(clinic.Treat, { done: clinic.Treated, attempts: Infinity, mayStay: true })
  .child(billing, { tolerated: true })
  .waitFor(clinic.Paid, { key: 'visitId', timeout: '10m' });

const noteTreatment = on(clinic.Treated, { from: 'beginning' }).send(clinic.Note, ({ patientId, visitId }) => ({
  patientId,
  by: visitId,
}));
const checkUp = schedule('look-up', {
  key: 'patientId',
  startOn: clinic.Admitted,
  every: 'year',
  atStart: true,
  missed: 'all',
  send: clinic.Note,
  data: (_, { patientId }) => ({ patientId, by: 'look-up' }),
});

export const list = view('patients', {
  from: [clinic],
  row: named,
  key: 'patientId',
  on: { Admitted: (_, data) => data },
});

const bank = webhook(clinic, 'bank', {
  path: '/webhooks/bank',
  headers: [],
  verify: ({ body }) => paid.extend({ id, account: z.string() }).parse(JSON.parse(body.toString())),
  id: (delivery) => delivery.id,
  tenant: (delivery) => delivery.account,
  key: 'visitId',
  handle: ({ visitId }) => clinic.Paid({ visitId }),
});

const cards = router(
  '/cards',
  ({ use }) =>
    express.Router().get('/:id', async (request, response) => {
      const { state } = await use(patients).load(String(request.query['of'] ?? request.params.id));
      response.json({ tenant: callerOf(request).tenant, state });
    }),
  { uses: [patients], roles: ['doctor'], tenanted: true, shared: true },
);

export const parts = [
  ...[treat, bill, noteTreatment, checkUp, bank, cards],
  post('/patients', clinic.Admit, { roles: ['doctor', 'operator'], shared: true, takes: 'all', shows: 'all' }),
  post('/patients/{patientId}/notes', clinic.Note, {
    roles: ['doctor'],
    allow: (caller, note, state: { doctorId: string }) => caller.id === state.doctorId && note.by !== 'nobody',
    takes: 'all',
    shows: 'all',
  }),
  get('/patients/{id}', patients, {
    roles: ['doctor', 'operator'],
    allow: (caller, state) => caller.roles.includes('operator') || caller.id === state.doctorId,
    shows: 'all',
  }),
  get('/patients', list),
  get('/names/{patientId}', list, { roles: [], allow: (_, row) => row.doctorId !== 'secret', shows: 'all' }),
  post('/visits', visiting, {
    roles: ['doctor', 'operator'],
    allow: (_, input) => input.doctorId !== 'retired',
    takes: 'all',
  }),
  get('/visits/{id}', visiting),
];

const admittedOnce = invariant('a patient is admitted once', {
  from: [clinic],
  key: 'patientId',
  initial: 0,
  on: { Admitted: (times) => times + 1 },
  holds: (times) => times === 1,
});

export const clinicService = service(clinic, parts, { tenants: true });

export default system('clinics', {
  platformRole: 'platform',
  services: [clinicService],
  tenants: true,
  roles: ['doctor'],
  invariants: [admittedOnce],
  workload: './workload.ts',
});
