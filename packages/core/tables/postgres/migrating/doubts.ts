import type { TablesDefinition } from '../../definition.ts';
import { refuseTables, tableErrors } from '../../errors.ts';
import { warnOrRefuse, type Keeping } from '../tenants/review.ts';
import { dropsStatements, findLoneDownFiles, type Migration } from './files.ts';
import type { Unfinished } from './history.ts';
import { EDITED, type Plan } from './plan.ts';

const LOOKS_IN_PUBLIC = /(schema|schema_?name|nspname|search_path)"?\s*(=|\bto\b)\s*['"]?public\b/i;

/**
 * Reports each way in which the pending migrations may not do what their author means.
 * @throws CodedError `tables-refused`
 */
export function reportDoubts(plan: Plan, unfinished: Unfinished[], keeping: Keeping): void {
  const { pending, renamed, edited } = plan;
  refuseTables(
    edited.map(
      (name) =>
        `the migration ${name} was edited after it ran, and does not run again: give it its old text, and put the change into a new one. If this database needs no change, give it the line "${EDITED}"`,
    ),
  );
  for (const { from, to } of renamed)
    keeping.warn(`the migration ${to} has run under the name ${from.names[0]}, and does not run again`);
  if (pending.length === 0) return;
  const lost = unfinished.find(({ name }) => !pending.some((each) => each[0] === name));
  if (lost)
    throw tableErrors.error(
      'tables-refused',
      `the migration ${lost.name} has taken effect in part, and is missing: put it back, with at least the statements that have run`,
    );
  reportRepeats(plan, keeping);
  for (const each of pending) reportText(each, keeping);
}

/** Reports the SQL that is left out as a way back, and may be none. It throws as `reportDoubts`. */
export function reportLeftOut(definition: TablesDefinition, files: Migration[], keeping: Keeping): void {
  for (const name of findLoneDownFiles(definition))
    warnOrRefuse(keeping, `${name} does not run, since its name ends like that of a way back: rename or delete it`);
  for (const [name] of files.filter(([, sql, source = sql]) => dropsStatements(source)))
    warnOrRefuse(
      keeping,
      `the migration ${name} ends at its comment that begins with "down migration": reword that, or write only these two words`,
    );
}

/** A migration that was both renamed and edited looks like a new one. */
function reportRepeats({ pending, unknown }: Plan, keeping: Keeping): void {
  if (unknown.length === 0) return;
  warnOrRefuse(
    keeping,
    `${pending[0]?.[0]} may repeat a migration that has run and is missing (${unknown.map(({ names }) => names[0]).join(', ')}): give that one its old text again. Only if no new file repeats it, keep an empty file of its name`,
  );
}

function reportText([name, sql]: Migration, keeping: Keeping): void {
  if (sql.replaceAll(/--.*/g, '').includes('\uFFFD'))
    warnOrRefuse(keeping, `the migration ${name} has characters that cannot be read: save it as UTF-8`);
  if (keeping.schema !== 'public' && LOOKS_IN_PUBLIC.test(sql))
    keeping.warn(
      `the migration ${name} looks into the schema public, while your tables are in ${keeping.schema}: write current_schema(), or "set search_path from current"`,
    );
}
