import type { ForeignKey, Relation } from './catalog.ts';
import { PLAIN_ROLE } from './row-security.ts';
import { createKeyTrigger, TRIGGER_PREFIX, triggerNameOf, VALIDATED } from './triggers.ts';
import { mayReachRows, partOf, protect, unlessShared, warning, when, type Context, type Verdict } from './verdict.ts';

/**
 * Judges the foreign keys by which a row could refer to that of another tenant. Those of a partitioned table are judged in
 * its partitions.
 * @returns also the names of the triggers that these keys need
 */
export function judgeForeignKeys(table: Relation, context: Context): { verdicts: Verdict[]; triggers: string[] } {
  const judged = { verdicts: new Array<Verdict>(), triggers: new Array<string>() };
  const loose = table.foreignKeys.filter(({ hasTenant, isShared }) => table.kind === 'r' && !hasTenant && !isShared);
  for (const key of loose) {
    const parent = context.relations.find(({ sql }) => sql === key.parent);
    if (!parent?.tenant || parent.isShared) continue;
    const unsafe = warning(
      unlessShared(
        partOf(table, 'constraint', key.name),
        `can refer to another tenant's row of ${parent.name}: put the column tenant into both sides of this foreign key`,
      ),
    );
    // The trigger cannot see a row that a policy of the user's hides.
    const canCheck = table.mayAlter && ![...table.policies, ...parent.policies].some(({ hidesRows }) => hidesRows);
    if (canCheck) judged.triggers.push(triggerNameOf(key));
    // `set constraints NAME deferred` would miss the trigger, so that always waits, and a call could tell the two checks apart.
    judged.verdicts.push(
      ...when(canCheck, ...checkByTrigger(table, key, parent, context)),
      ...when(!canCheck || key.timing === 'deferrable', unsafe),
    );
  }
  return judged;
}

function checkByTrigger(table: Relation, key: ForeignKey, parent: Relation, { own }: Context): Verdict[] {
  const name = triggerNameOf(key);
  const trigger = table.triggers.find((each) => each.name === name);
  const isValidated = trigger?.comment === VALIDATED;
  const comment = (text: string) => protect(`comment on trigger "${name}" on ${table.sql} is '${text}'`);
  const query = `select child.* from only ${table.sql} child join ${key.parent} parent on ${key.join} where child.tenant <> parent.tenant`;
  return [
    ...when(!trigger, protect(createKeyTrigger(own, table.sql, key))),
    ...when(!isValidated || table.isBackfilled || parent.isBackfilled, {
      type: 'depends',
      query,
      some: [
        warning(`rows of ${table.name} refer to those of another tenant: correct them in a migration (${query})`),
        ...when(isValidated, comment('')),
      ],
      none: when(!isValidated, comment(VALIDATED)),
    }),
  ];
}

/**
 * Judges the triggers that the action of a foreign key runs. The action has the rights of the table's owner, and no policy
 * applies to it. A trigger after it is bound by policies again, but since PostgreSQL 18 it still has that owner's role.
 */
export function judgeCascades(table: Relation, context: Context): Verdict[] {
  const actions = table.foreignKeys.flatMap((key) => key.actions);
  return table.triggers
    .filter(({ name, isShared }) => !isShared && !name.startsWith(TRIGGER_PREFIX))
    .filter(({ changes, body }) => changes.some((each) => actions.includes(each)) && mayReachRows(body, context))
    .flatMap(({ name, isBefore }) => {
      const unsafe = (cure: string) =>
        warning(
          unlessShared(partOf(table, 'trigger', name), `sees all tenants when a foreign key's action runs it: ${cure}`),
        );
      if (isBefore) return [unsafe('make it an "after" trigger')];
      const cure = `alter table ${table.sql} owner to ${PLAIN_ROLE}`;
      return when(table.ownerBypasses, context.isSuperuser ? protect(cure) : unsafe('take BYPASSRLS from its owner'));
    });
}
