import { conditionUnsupported, hasNoVersion } from '@tradewind/chassis/http/preconditions.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { RouteRequest } from '@tradewind/chassis/http/route.ts';
import type { StoredResponse } from '@tradewind/event-store/port.ts';
import type { Owner } from '../../commands/engine-events.ts';
import { ownerBy } from '../../http/write-request.ts';
import type { PartContext } from '../../parts/part.ts';
import { isTables, storeOf } from '../../tables/definition.ts';
import { rowsIn } from '../../tables/orm-statements.ts';
import { parseRow } from '../../tables/query/rows.ts';
import type { TablesWrite, TablesWritten } from '../../tables/write.ts';
import { findOwnerFault } from '../../tables/written-owners.ts';
import type { OpenTransaction } from '../../workers/transactional.ts';
import type { OwnRoute } from '../own-route-types.ts';
import { ownerOf } from './lookups.ts';

/**
 * Runs the statements of a request, and commits them with the response that `respond` returns.
 * @throws Problem `row-unknown` · `person-erased` · `precondition-failed`, or what `run` throws. Nothing is written then
 */
export async function commitToTables(
  own: OwnRoute,
  context: PartContext,
  { write, request }: { write: TablesWrite; request: RouteRequest },
  respond: (result: TablesWritten) => StoredResponse | undefined,
): Promise<void> {
  const { about } = write;
  const tables = own.uses.filter(isTables).find((each) => each === write.tables);
  const { caller } = request;
  const subject = `the write of ${own.method} ${own.path}`;
  if (!tables) throw new TypeError(`${subject} needs its tables in "uses"`);
  if (request.checkVersion) refuseCondition(request.headers);
  if (context.personal && tables.definition.people !== 'none') await checkNotErased(context.personal, request, about);
  const owner = ownerBy(caller, { owner: ownerOf(own, tables) });
  let lastWritten = 0;
  const toResult = (returned: unknown) => readResult(subject, write, owner, { returned, lastWritten });
  const work = async () => {
    const { result, transaction } = await tables.begin(context, {
      tenant: caller.tenant,
      about,
      onWrite: owner && ((rowCount) => (lastWritten = rowCount)),
      run: async (db) => toResult(await write.run(db)),
      simulate: (db) => toResult(write.simulate?.(db) ?? []),
    });
    try {
      if (transaction) await commit(context, transaction, respond(result), caller.tenant);
    } finally {
      await transaction?.end();
    }
  };
  return storeOf(context, tables)?.inTurn(work, request.deadline) ?? work();
}

/** A write without a key needs no append, which would cost more than the write. */
async function commit(
  context: PartContext,
  transaction: OpenTransaction,
  response: StoredResponse | undefined,
  tenant: string | undefined,
): Promise<void> {
  if (response) return void (await context.store.append([], { response, transaction }));
  if (await context.isTenantDeleted?.(tenant)) throw new Problem('tenant-deleted', 'The tenant is deleted.');
  await transaction.commit();
}

function readResult(
  subject: string,
  { about, row }: TablesWrite,
  owner: Owner | undefined,
  { returned, lastWritten }: { returned: unknown; lastWritten: number },
): TablesWritten {
  const fault = owner && findOwnerFault(returned, owner, lastWritten);
  if (fault === 'foreign') throw new Problem('row-unknown', 'There is no such row.');
  if (fault)
    throw new TypeError(
      `${subject} has the owner ${owner.field}, so its run must return each written row with that field`,
    );
  const rows = rowsIn(returned) ?? [returned ?? []].flat();
  return { about, rows: row ? rows.map((each) => parseRow({ row }, each, subject)) : [] };
}

/** Rows have no version that the runtime knows. */
function refuseCondition(headers: RouteRequest['headers']): never {
  throw headers['if-match'] === undefined ? conditionUnsupported('If-None-Match') : hasNoVersion();
}

async function checkNotErased(
  personal: NonNullable<PartContext['personal']>,
  { caller }: RouteRequest,
  about: string | undefined,
): Promise<void> {
  const people = [caller.role === 'customer' ? caller.customerId : [], about ?? []].flat();
  for (const id of people)
    if (await personal.isErased(id))
      throw new Problem('person-erased', 'This person was erased, and no personal data is stored under the id again.');
}
