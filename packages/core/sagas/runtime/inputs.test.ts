import { expect, test } from '@jest/globals';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { contract, id, saga, z } from 'tradewind';
import { SagaInputs } from './inputs.ts';

const loan = z.object({ loanId: id });
const desk = contract('desk', { commands: { Lend: loan }, events: { Lent: loan, Returned: loan } });
const lending = saga(contract('library'), 'lending', { input: loan, id: 'loanId' })
  .step(desk.Lend, { done: desk.Lent, mayStay: true })
  .waitFor(desk.Returned, { key: 'loanId', timeout: '30d' });

test.each([
  ['the sender of its command', { type: 'tradewind.desk.lent.v2', causationid: 'library.lending:lend:0:north/a' }],
  ['the saga that its key names', { type: 'tradewind.desk.returned.v2', causationid: 'a request' }],
])('an event of a newer release counts as unread for %s, whatever its correlation id is', (_, fields) => {
  const event = { ...fields, correlationid: 'another', tenant: 'north', data: { loanId: 'a' } } as Envelope;
  expect(new SagaInputs(lending.definition).sagasOf(event)).toContainEqual({ id: 'north/a' });
});
