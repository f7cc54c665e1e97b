import type { PortPeople } from '../parts/part.ts';
import { asStore, type TablesPeople } from './definition.ts';
import { rowsIn } from './orm-statements.ts';

/** Lets tables take part in an export and an erasure as a port does. A simulation runs no SQL, so there they have nothing. */
export function toPortPeople(people: TablesPeople<unknown>): PortPeople<unknown> {
  return {
    export: (adapter, { id, tenant }) =>
      asStore(adapter)?.transact('read', async (transaction) => {
        const found = await transaction.runFor(tenant, (db) => people.export(db, id));
        return rowsIn(found) ?? found;
      }),
    erase: (adapter, { id, tenant }) =>
      asStore(adapter)?.transact('write', async (transaction) => {
        await transaction.runFor(tenant, (db) => people.erase(db, id));
        transaction.markChanged(undefined);
      }),
  };
}
