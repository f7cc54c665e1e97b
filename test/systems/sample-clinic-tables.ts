import { projection, service, system, tables } from 'tradewind';
import { patients, patientsService, visitParts, visits } from './sample-clinic.ts';

// The clinic with a table of its own, which a projection fills.

const register = projection('register', {
  from: [patients],
  into: tables({ migrations: { '001': 'create table cards (number serial primary key, patient text)' } }),
  fills: ['cards'],
  on: { Registered: (db, { patientId }) => db.query('insert into cards (patient) values ($1)', [patientId]) },
});

export default system('clinic', { services: [patientsService, service(visits, [...visitParts, register])] });
