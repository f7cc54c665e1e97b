import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { tableErrors } from '../../errors.ts';
import { unquote } from '../sql-text.ts';
import { readCatalog, type Described } from './catalog.ts';
import { Inventory, type Schemas } from './inventory.ts';
import { judgeRelation } from './judge-relation.ts';
import { judgeRoutine } from './judge-routine.ts';
import { HARMLESS_EXTENSIONS } from './kinds.ts';
import { unlessShared, warning, when, type Verdict } from './verdict.ts';

/** How a service's tables are kept. */
export interface Keeping extends Schemas {
  /** The role that the user's code runs as, if not the connection's own. */
  role: string | undefined;
  isStrict: boolean;
  /** Logs a warning, unless it has logged the same before. */
  warn(text: string): void;
}

export interface Review {
  /** The statements that protect what can be protected. They alter, and so lock, only what is not protected yet. */
  statements: string[];
  unsafe: Extract<Verdict, { text: string }>[];
  /** Whether a table is protected already. Otherwise no process serves tenants from these tables. */
  isInUse: boolean;
}

/** Gives each member of an inventory its verdict, in the open transaction. It changes nothing. */
export async function review(
  connection: Connection,
  inventory: Inventory,
  keeping: Keeping,
  author: 'migration' | 'call' = 'migration',
): Promise<Review> {
  const context = {
    ...keeping,
    ...(await readCatalog(connection, inventory.json, keeping.schema, author === 'migration')),
  };
  const found: Review = { statements: [], unsafe: [], isInUse: context.relations.some(({ isForced }) => isForced) };
  const take = async (verdicts: Verdict[]): Promise<void> => {
    for (const each of verdicts) {
      if (each.type === 'protect') found.statements.push(each.statement);
      else if (each.type !== 'depends') found.unsafe.push(each);
      else await take((await connection.query(`${each.query} limit 1`)).rowCount ? each.some : each.none);
    }
  };
  await take([
    ...context.relations.flatMap((each) => judgeRelation(each, context)),
    ...context.routines.flatMap((each) => judgeRoutine(each, context)),
    ...context.others.flatMap(judgeOther),
  ]);
  return found;
}

function judgeOther(object: Described): Verdict[] {
  const isHarmless = object.type === 'extension' && HARMLESS_EXTENSIONS.includes(unquote(object.name));
  return when(
    !object.isShared && !isHarmless,
    warning(unlessShared(object, 'is not known to keep tenants apart: drop it')),
  );
}

/**
 * Reports a fault that `strict: false` lets pass.
 * @throws CodedError `tables-refused` if the tables are strict
 */
export function warnOrRefuse({ isStrict, warn }: Keeping, text: string): void {
  if (isStrict) throw tableErrors.error('tables-refused', text);
  warn(text);
}

/** Treats what a handler or a step has made or changed as that of a migration is treated. It throws as `warnOrRefuse`. */
export async function protectWritten(connection: Connection, keeping: Keeping): Promise<void> {
  const inventory = await Inventory.open(connection, keeping);
  if (!(await inventory.addWritten())) return;
  await inventory.addExisting();
  const { statements, unsafe } = await review(connection, inventory, keeping, 'call');
  for (const { text } of unsafe) warnOrRefuse(keeping, text);
  for (const statement of statements) await connection.query(statement);
  await inventory.save();
}
